// Package hunt searches for the schedule that breaks a system, and makes it small.
//
// A hunt is a loop over ordinary runs:
//
//	draw a scenario     choose.go asks internal/draw, whose recipes write the faults
//	run it              search.go; up to four runs in turn use one cluster (reuse.go)
//	learn from it       learn.go, leadership.go and moments.go; recipes.go keeps the accounts
//	group its anomalies findings.go asks internal/causes which finding explains them
//	shrink a finding    examiner.go runs the smaller scenarios that internal/shrink proposes
//	find its control    control.go
//
// Hunts work together through files alone: merge.go joins shards, known.go reads the findings of
// earlier hunts, and memory.go what they have learned. workers.go runs shards on Kubernetes.
//
// The three packages below it run nothing and keep no state. This package has the jobs (jobs.go),
// the State, and the directory with its page.
//
// Everything that a hunt knows is in its State, which one lock guards. Each change is saved at
// once, so a hunt that is killed can go on (resume.go). The hunt decides by the codes in a result,
// never by its sentences; oldfiles.go alone reads those of earlier versions, which lack the codes.
//
// # What a hunt learns
//
//   - The workloads of a client program, unless the scenario names them: it sends each workload
//     once, and leaves out those that get errors (client.go).
//   - The failover time after a kill and after a cut, which is the gap in the writes. If no node
//     takes over within 40 s of the kill or 60 s of the cut, it tries once more after 15 s without
//     a fault, and with clients that wait as long. If each write then takes long, later time-outs
//     are twice that. If it helps otherwise, each later run begins so. If not, none waits for an
//     election.
//     If a failover takes over 6 s or never comes, another run lets the clients rest. If that is
//     three times as quick, later runs demand it under load too (leadership.go).
//     If the writes go on, but no node claims to lead until the fault ends, later runs may guess.
//     If writes never stop, or no node seems to lead, another run takes each node away in turn. Its
//     longest gap then limits outages as a failover does, but recipes take no times from it.
//     Once a kill is timed, cuts and pauses wait for the run that times a cut.
//     If a failover takes over 3.5 s, the check recovery pauses no node in the runs that time it,
//     at full speed, or while an anomaly shrinks that came before that check. If these pauses take
//     longer than a usual recovery in over a third of the runs, one in 16 has them. Until they
//     have once ended in time, only two runs have them side by side (pauses.go).
//   - The latency and the capacity (pace.go). The usual rate is a hundredth of the capacity, within
//     25 to 150 operations a second. If operations had to queue at full speed, a drawn rate is at
//     most a quarter of the capacity. The shortest time-out is eight latencies, and 500 ms or more.
//   - The times until the first write, a start, and a recovery of all nodes. Later runs wait a
//     multiple of these, and a crash during a recovery waits as long for its moment.
//     A run without a first write can prove nothing, so it ends within seconds.
//   - How many clients the system takes. The final reads of later runs may use as many.
//   - That the load is too high: a kind of operation never succeeds, or the fewest jobs keep the
//     machine busy. The next 30 runs have fewer clients, a lower rate, more keys and longer
//     time-outs. After eight good runs, a single bad one is not enough for that (learn.go).
//   - Which faults and workloads test nothing. If more than a third of their runs are vacuous, only
//     one run in 16 may still have them. The same holds for disks that can fail, if the system does
//     not start on them, for adding a removed node, if the system refuses that, for a workload
//     whose requests get wrong answers, and for changes of members, if the nodes list none.
//   - With which values below vary the system gets stuck four times as often as with the others.
//     They keep a quarter of their runs (stucksettings.go).
//   - Which workloads are invalid at full speed. They wait until each recipe has had a turn.
//   - Up to 250 kinds of log lines and 125 kinds of disk calls, each with the faults that it has
//     followed most often. Renames and truncates come first, then the rarest kinds (moments.go).
//     Disk errors strike the frequent calls that also come before any fault. If no call is
//     frequent, they only strike at moments.
//
// A run may end at its first anomaly. If that is in its last reads, it does not wait for a stuck
// system. It may go on after an anomaly that a finding already has (verdicts.go), but it waits only
// briefly for a node that exits at each start. A run that ends early skips episodes, moments and
// plain faults, which get their turn back. So does an opening or a theme whose run does not start,
// up to three times. The same holds for an opening whose run crashes before its first fault: later
// runs allow the errors of frequent crashes (crashagain.go). If a known bug cuts the first run of a
// theme short, that theme gets a second one after the first turns of the others.
//
// # How a finding is examined
//
// A finding is ready after these steps:
//
//  1. Repeat its scenario, first only the episode that the proof points to. A race seldom comes
//     back at once, so the scenario may get up to ten rounds of its faults. If it stays rare, try
//     the scenarios of up to three of its other runs.
//     An anomaly that never comes back stays a finding, because its run proves it.
//  2. Remove faults and features of the workload while the anomaly comes back about as often,
//     first the faults that some of its runs have lacked. A run ends if it waits far longer for
//     the system than those with the anomaly did.
//     If the result fails only seldom, it came so far by luck, and step 1 begins once more.
//  3. Find a control. It lacks faults, an entry of cluster.options or a feature of the workload,
//     and has the same command, client and checks. It must be valid 5 to 30 times, because a
//     scenario that fails one run in five often passes five in a row. It allows the anomalies of
//     other findings that no run can avoid.
//
// If another of its runs has further faults, the hunt then tests whether that run needs them, and
// so has another cause (further.go). When all findings are ready, each is polished:
//
//  4. Run the faults that were removed, in case they are a second cause (split.go).
//  5. Remove changes of the load. Reduce nodes, clients, keys, the rate and long times, first all
//     at once. A smaller scenario replaces the file only with its control.
//  6. Count ten runs. If 30 runs do not show the anomaly, restore the first scenario. If few do,
//     the control needs more runs.
//
// A run needs minutes to prove that a system does not come back. So shrinking waits only as long as
// a recovery usually takes, the settings stay, and two whole runs are counted before the control.
// The same holds for an outage with large values, and for a lost write in a system whose reads may
// lag. If a repetition of another finding meets the first stuck system, it proves that, or stays as
// an undecided run. It gives up early while a run of the search waits for such a proof (stuck.go).
//
// The examiner gets half of the jobs. It gets three quarters in the last third of a hunt, and after
// ten minutes if three findings wait. It gets a quarter while all findings are ready or seem to be
// rare. It examines one finding, and one more for every two of its jobs, besides those that wait
// for such a proof. It takes the findings that it can finish soonest, and changes to one that is
// twice as quick. If the jobs become fewer, the slowest findings wait. A repetition with an anomaly
// that no finding has, or with a loss that none explains, becomes a run of the search.
//
// Up to two of three runs of the search leave out a fault that a finding needs, so that other
// causes can show. Until the finding is shrunk, that is a fault which all its runs have. A theme
// gets its first turn even if it needs such a fault, but after the themes that need none.
//
// # Jobs and clusters
//
// With child processes, the number of jobs follows the machine, from one to twelve for each
// processor. A tenth to a fifth of its time stays idle, and half of its memory free. It grows only
// while fewer than two clusters for each processor start. Each ten seconds of overload lower its
// limit by a third, and each six seconds with room then raise that by one. A run whose system has
// served no write for five seconds lends its job to another run. With Docker on this machine, the
// jobs grow from one for each processor to eight. The first run measures the pace before any other
// begins, unless its cluster starts within two seconds, or leaves the machine idle for ten
// (alone.go).
//
// Such a run ends early if a finding would explain it anyway: it has the faults of that finding,
// has waited for the usual time of a recovery, and its nodes repeat the same error, or none as in
// that finding (stuckagain.go). It also ends, undecided, if its stuck nodes overload the machine,
// and those of an earlier run already do (spinning.go).
//
// Starting containers often takes longer than a run, so consecutive runs share a cluster. The next
// run gets a new one after an anomaly, a theme, or a fault that may have left something behind. If
// a start takes ten seconds or more, a cluster keeps its job for its four runs, and up to four mild
// kinds of faults share their first run. On Docker, a new cluster gets the network and the agents
// of an old one from a docker.Pool. A run also gets a new cluster if its first one does not start
// (starts.go), or leaves a node out (leftout.go).
package hunt
