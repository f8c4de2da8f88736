package kv

import "distributed-counter/internal/loan"

// Disk is a Store, with all that it can do beyond that. Errors of reads are of the type [*Error].
type Disk struct {
	Store
	scanner Scanner // each of these is nil if the store is none
	folder  Folder
	keeper  Keeper
	opener  Opener
}

// DiskOf finds out what a store can do. It returns nil for nil.
func DiskOf(s Store) *Disk {
	if s == nil {
		return nil
	}
	d := &Disk{Store: s}
	d.scanner, _ = s.(Scanner)
	d.folder, _ = s.(Folder)
	d.keeper, _ = s.(Keeper)
	d.opener, _ = s.(Opener)
	return d
}

// Get returns the value of a key, or nil if there is none.
func (d *Disk) Get(key []byte) ([]byte, error) {
	row, err := d.Store.Get(key)
	if err != nil {
		return nil, &Error{err}
	}
	return row, nil
}

// CanScan reports whether the store can list its rows.
func (d *Disk) CanScan() bool { return d.scanner != nil }

// IsSorted reports whether Scan lists the rows in the order of their keys.
func (d *Disk) IsSorted() bool { return d.folder != nil }

// Scan is as in [Scanner].
func (d *Disk) Scan(begin, end []byte, use func(key, value []byte)) error {
	if d.scanner == nil {
		return &Error{ErrNoScan}
	}
	if err := d.scanner.Scan(begin, end, loan.During(use)); err != nil {
		return &Error{err}
	}
	return nil
}

// Capacity returns that of a [Folder]. Any other store has none, and neither has a nil Disk.
func (d *Disk) Capacity() Capacity {
	if d == nil || d.folder == nil {
		return Capacity{}
	}
	return d.folder.Capacity()
}

// SetAside keeps a copy of the history, if the store can.
func (d *Disk) SetAside() error {
	if d.keeper == nil {
		return nil
	}
	return d.keeper.SetAside()
}

// SaveCopy is as in [Copier]. It returns "" if the store is none.
func (d *Disk) SaveCopy() (path string, err error) {
	if c, is := d.Store.(Copier); is {
		return c.SaveCopy()
	}
	return "", nil
}

// Open opens the store, if it needs that.
func (d *Disk) Open() error {
	if d.opener == nil {
		return nil
	}
	return d.opener.Open()
}

// BeforeCopy is as in [Server]. It does nothing if the store is none.
func (d *Disk) BeforeCopy(save func()) {
	if s, is := d.Store.(Server); is {
		s.BeforeCopy(save)
	}
}

// CanProbe reports whether Probe has an effect.
func (d *Disk) CanProbe() bool { return d.folder != nil }

// Probe returns why a [Folder] would refuse a write now. It changes no row, but starts a flush if one is due.
func (d *Disk) Probe() error {
	if d.folder == nil {
		return nil
	}
	return d.Write(nil)
}
