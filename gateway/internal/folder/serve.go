package folder

import (
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"net/http"
	"net/netip"
	"strings"
	"sync"
	"time"
)

// writeTimeout is how long a client may take for one buffer. Meanwhile, the store keeps the files of that moment.
const writeTimeout = 2 * time.Minute

// BeforeCopy implements [kv.Store].
func (f *Folder) BeforeCopy(save func()) { f.save.Store(&save) }

// ServeHTTP responds with a copy. Only its length tells a client of HTTP/1.0, such as nginx, that it was cut off. So
// the copy is made twice, to measure it and to send it, which needs no space on the disk. A client that checks gzip's
// checksum itself can halve that work with the parameter "unmeasured".
// Only this machine may ask, because a copy lists all videos, and the admin port has no keys.
func (f *Folder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if from, _ := netip.ParseAddrPort(r.RemoteAddr); !from.Addr().IsLoopback() {
		http.Error(w, "the history is served only on loopback", http.StatusForbidden)
		return
	}
	// Other clients fail or restart if they get a whole copy instead of its rest. Wget skips what it has, and appends
	// the remainder. It would take 416 for success.
	if isBlindResume(r) && strings.HasPrefix(r.UserAgent(), "Wget/") {
		http.Error(w, "a copy of the history cannot be resumed: delete the part, and download it again",
			http.StatusPreconditionRequired)
		return
	}
	if save := f.save.Load(); save != nil {
		(*save)()
	}
	if r.URL.Query().Has("unmeasured") {
		f.serveUnmeasured(w)
		return
	}
	f.writing.Lock()
	measured := f.beginCopy()
	sent := f.beginCopy()
	f.writing.Unlock()
	defer sent.Close()

	body := &download{folder: f, copy: sent, response: http.NewResponseController(w)}
	defer f.interruptAtClose(body.response)()
	checksum := fnv.New128a()
	size, err := io.Copy(checksum, measured)
	if err == nil {
		err = body.extendDeadline()
	}
	if err != nil {
		http.Error(w, "cannot copy the history: "+err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/gzip")
	w.Header().Set("ETag", fmt.Sprintf(`"%x"`, checksum.Sum(nil)))        // ranges of two copies do not fit together
	if isBlindResume(r) || strings.Contains(r.Header.Get("Range"), ",") { // several ranges may descend
		r.Header.Del("Range")
	}
	http.ServeContent(w, r, "", time.Time{}, io.NewSectionReader(body, 0, size))
	if r.Header.Get("Range") == "" && body.offset > 0 && body.offset < size {
		f.cfg.Log.Warn("a copy of the history was cut off", "bytes", body.offset, "size", size)
	}
}

// serveUnmeasured sends a copy while it is made. If that fails, the copy lacks its checksum.
func (f *Folder) serveUnmeasured(w http.ResponseWriter) {
	d := &download{folder: f, response: http.NewResponseController(w)}
	defer f.interruptAtClose(d.response)()
	w.Header().Set("Content-Type", "application/gzip")
	_, err := write(func(p []byte) (int, error) {
		if err := d.extendDeadline(); err != nil {
			return 0, err
		}
		d.offset += int64(len(p))
		return w.Write(p)
	}, f)
	switch {
	case err != nil && d.offset == 0:
		http.Error(w, "cannot copy the history: "+err.Error(), http.StatusServiceUnavailable)
	case err != nil:
		f.cfg.Log.Warn("a copy of the history was cut off", "bytes", d.offset, "err", err)
	}
}

// isBlindResume reports whether a request asks for the rest of a copy without naming it, as "curl -C -" does. The saved
// state changes with each copy, so the client would join parts of two copies.
func isBlindResume(r *http.Request) bool {
	wanted := r.Header.Get("Range")
	return strings.HasSuffix(wanted, "-") && wanted != "bytes=0-" && r.Header.Get("If-Range") == ""
}

// beginCopy returns a copy of the present rows. The caller must read it to its end, or close it.
func (f *Folder) beginCopy() io.ReadCloser {
	r, w := io.Pipe()
	begun := make(chan struct{})
	signal := sync.OnceFunc(func() { close(begun) })
	go func() {
		defer signal()
		_, err := write(func(p []byte) (int, error) {
			signal()
			if f.open.Load() == nil {
				return 0, errNotOpen
			}
			return w.Write(p)
		}, f)
		w.CloseWithError(err)
	}()
	<-begun
	return r
}

// download is a copy on its way to a client. It can skip bytes, but cannot go back.
type download struct {
	folder   *Folder
	response *http.ResponseController
	copy     io.Reader
	offset   int64
}

// ReadAt implements [io.ReaderAt].
func (d *download) ReadAt(p []byte, offset int64) (int, error) {
	if offset < d.offset {
		return 0, errors.New("the ranges must ascend")
	}
	if _, err := io.CopyN(io.Discard, d.copy, offset-d.offset); err != nil {
		return 0, err
	}
	if err := d.extendDeadline(); err != nil {
		return 0, err
	}
	n, err := io.ReadFull(d.copy, p)
	d.offset = offset + int64(n)
	return n, err
}

func (d *download) extendDeadline() error {
	d.response.SetWriteDeadline(time.Now().Add(writeTimeout))
	if d.folder.open.Load() == nil { // after the deadline, which may have replaced that of Close
		return errNotOpen
	}
	return nil
}

// interruptAtClose keeps a client that does not read from holding up [Folder.Close], until the result is called.
func (f *Folder) interruptAtClose(answer *http.ResponseController) (stop func()) {
	done := make(chan struct{})
	go func() {
		select {
		case <-f.closing:
			answer.SetWriteDeadline(time.Now())
			<-done
		case <-done:
		}
	}()
	return func() { done <- struct{}{} }
}
