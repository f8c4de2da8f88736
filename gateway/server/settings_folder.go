package server

import (
	"errors"
	"fmt"
	"path/filepath"
	"strconv"

	"distributed-counter/gateway/internal/folder"
	"distributed-counter/gateway/internal/store"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/process"
)

// UseFolder gives a gateway its folder, unless the settings turn that off. The caller must call closeFolder after the
// gateway has stopped.
//
// The feed opens a folder that COUNTER_GATEWAY_DIR names, and keeps trying if it cannot. The default one must open at
// once, since nobody has chosen it, and so nobody may notice that it fails.
func UseFolder(p *process.Process, cfg *Config) (closeFolder func(), err error) {
	dir := p.Settings.GatewayFolder()
	if dir == "" {
		return func() {}, nil
	}
	f := newFolder(p, dir)
	if p.Settings.GatewayDir == "" {
		if f, dir, err = openDefault(p); err != nil {
			return nil, fmt.Errorf("the history needs a folder: set COUNTER_GATEWAY_DIR to one that this gateway alone "+
				"can write to, or to off if a restart may lose the history: %w", err)
		}
	}
	cfg.Store, cfg.BackfillDir = f, dir
	if cfg.HistoryBytes > 0 {
		p.Handle("GET /history", f)
	}
	return func() {
		if err := f.Close(); err != nil {
			p.Log.Warn("cannot close the store of counts: the next start reads the unsaved counts from Kafka again",
				"err", err)
		}
	}, nil
}

// openDefault opens the folder in COUNTER_DATA_DIR. If that ends with an asterisk, it takes the first of the subfolders
// 1, 2 and so on that no other gateway uses.
func openDefault(p *process.Process) (f *folder.Folder, dir string, err error) {
	const mostShared = 100 // on a file system without locks, every folder seems to be in use
	s := p.Settings
	parent, last := filepath.Split(s.DataDir)
	for n := 1; ; n++ {
		if last == "*" {
			s.DataDir = filepath.Join(parent, strconv.Itoa(n))
		}
		dir = s.GatewayFolder()
		f = newFolder(p, dir)
		err = f.Open()
		if last != "*" || !errors.Is(err, kv.ErrInUse) || n == mostShared {
			return f, dir, err
		}
	}
}

func newFolder(p *process.Process, dir string) *folder.Folder {
	cache := p.Settings.GatewayCacheMiB << 20
	capacity := kv.Capacity{
		KeepsDays: p.Settings.GatewayKeepsDays, DiskBytes: folder.DiskBytes(dir), CacheBytes: cache / 3,
	}
	reserve := uint64(p.Settings.DiskReserveMiB) << 20
	database := store.Config{
		Dir: dir, MemoryBytes: int64(cache - capacity.CacheBytes), ReserveBytes: reserve, Log: p.Log,
	}
	return folder.New(folder.Config{
		Dir: dir, Log: p.Log, Capacity: capacity, ReserveBytes: reserve,
		Open: func() (folder.Store, error) { return store.Open(database) },
	})
}
