package pipeline

import (
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// An Engine keeps stores on a disk. Package rocksdb has one. The zero Engine is that of a program without RocksDB.
type Engine struct {
	Counts func(dir string, c state.Config) state.Folder
	Pairs  pairstore.Engine
}

// StoreConfig returns the configuration of a process's stores: whether they are in
// RocksDB or in memory, and how much memory they may use if they are in RocksDB.
func StoreConfig(s settings.Settings, e Engine) state.Config {
	m := divide(s)
	return state.Config{
		Kind: state.Kind(s.Store), RocksDB: e.Counts,
		CacheBytes: m.cache, WriteBufferBytes: m.writeBuffer, WriteBackBytes: m.writeBack,
	}
}

// DiskGuard returns a guard for the disk that holds the data directory, with a health check named "disk". The guard
// calls the given function to find out how many bytes are free. If that function is nil, the guard asks the operating
// system.
func DiskGuard(p *process.Process, free func(dir string) (uint64, error)) *state.Guard {
	return state.NewGuard(state.GuardConfig{
		Dir: p.Settings.DataDir, Reserve: uint64(p.Settings.DiskReserveMiB) << 20, Free: free,
		Check: p.Health.Check("disk"), Metrics: p.Registry, Log: p.Log,
	})
}

// ConfigFrom returns the processor's configuration for the settings. The directory dir must stay open while the
// processor runs, and the guard must watch the disk that holds dir. If state is kept in memory, the guard is not used,
// since the stores write nothing to the disk. Keeping state in memory makes each start slow if there are many videos.
// So whenever state is kept in memory, ConfigFrom logs a note, and adds a health check with the same note.
func ConfigFrom(p *process.Process, dir *state.Dir, guard *state.Guard, e Engine) Config {
	s, memory := p.Settings, divide(p.Settings)
	var stores state.Stores = dir
	var space func() error
	keys := window.KeyConfig{Window: s.DedupeWindow, Most: memory.keys / window.KeyBytes}
	var dataDir string
	var setAside func(int) (string, error)
	if dir.Kind() == state.InMemory {
		const note = "state is kept in memory and rebuilt from Kafka at each start"
		p.Log.Info(note)
		p.Health.Check("store").ReadyWith(note)
	} else {
		stores, space = guard.Stores(dir), guard.Err
		dataDir, setAside = dir.Path(), dir.SetAside
		keys.Disk = state.KeyDisk(dir.Path(), guard)
	}
	var pairStores PairStores
	if s.Pairs().On {
		pairStores = pairstore.Open(dir, e.Pairs, pairstore.Config{Memory: memory.pairs, Guard: guard})
	}
	return Config{
		Shared:    s.Shared,
		Processor: s.Processor,

		Client:    p.Kafka,
		Member:    dir.Member(),
		AdminAddr: p.AdminAddr(),
		Keys:      keys,
		Memory:    memory.pipeline,
		Tracer:    p.Tracer,

		Viewers:    s.Pairs(),
		PairStores: pairStores,
		Serve:      p.Handle,

		DataDir:  dataDir,
		SetAside: setAside,
		Stores:   stores,
		Space:    space,
		Log:      p.Log,
		Metrics:  p.Registry,
		Health:   newAdminHealth(p.Health),
	}
}
