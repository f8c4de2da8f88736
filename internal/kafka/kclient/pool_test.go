package kclient

import "testing"

// A slice returns to the class from which it came, and wastes at most a quarter of its size.
func TestSizeClasses(t *testing.T) {
	capacities := make(map[int]int)
	for n := range 100_000 {
		class, capacity := classOf(n)
		again, same := classOf(capacity)
		if capacity < n || capacity > n+n/4 || again != class || same != capacity {
			t.Fatalf("%d records get class %d with room for %d, which returns to class %d", n, class, capacity, again)
		}
		if other, is := capacities[class]; is && other != capacity {
			t.Fatalf("class %d has the capacities %d and %d", class, other, capacity)
		}
		capacities[class] = capacity
	}
}
