package netagent

import (
	"testing"
	"testing/synctest"
	"time"
)

// slowPod takes a minute to install a program.
type slowPod struct {
	podFaults
	renewed time.Time
}

func (*slowPod) install(string, Place) error {
	time.Sleep(time.Minute)
	return nil
}

func (p *slowPod) renew() (lapsed bool, err error) {
	p.renewed = time.Now()
	return false, nil
}

func TestInstall_KeepsTheLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pod := &slowPod{renewed: time.Now()}
		a := &agent{pod: pod, ticks: time.Tick(tick)}
		if err := a.install("program", Place{}); err != nil {
			t.Fatal(err)
		}
		if since := time.Since(pod.renewed); since >= Lease {
			t.Errorf("the last sign of life was %v ago", since)
		}
	})
}
