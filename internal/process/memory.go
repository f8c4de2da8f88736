package process

import "github.com/KimMachineGun/automemlimit/memlimit"

// LimitMemory sets the memory limit of Go's runtime to nine tenths of the container's
// limit, unless GOMEMLIMIT is set. Without a limit, garbage could fill the container, and
// the kernel would kill the process. LimitMemory is for programs that use hardly any
// memory besides that of Go's runtime.
func LimitMemory() {
	_, _ = memlimit.Set(memlimit.WithRatio(0.9)) // it fails where there are no control groups, and so no limit
}
