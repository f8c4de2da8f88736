package fleet

import "distributed-counter/counter/internal/cluster"

// Cluster lets a test take the steps of a verb one by one.
func (f *Fleet) Cluster() *cluster.Cluster { return f.c }
