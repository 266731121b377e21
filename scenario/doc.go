// Package scenario reads and checks scenarios: the YAML files that say which system to test, with
// which clients and faults, and what to expect. It also explains the names that they can use.
//
// Reading has three phases. Decode turns YAML into a Scenario, and starts no program. Complete
// fills in what the file leaves open, and may ask kubectl or read a compose file for it. Check
// reports what does not fit together, and changes nothing.
//
// Load reports all errors of syntax and structure first, and the others only once those are fixed.
package scenario
