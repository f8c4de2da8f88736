package nightly

import (
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// alias stands for the remote in rclone's arguments, and so keeps a password out of the list of processes. Its name
// must be one that no owner gives a remote, or it would point to itself.
const alias = "LIKES_BACKUP_REMOTE"

// copyElsewhere deletes only what this run has deleted here, and only once all other files have arrived. "rclone sync"
// would let a new server, whose folder is empty, delete the backups of the lost one.
func (j *Job) copyElsewhere(ctx context.Context, newBackup string, earlier []file) error {
	fmt.Fprintln(j.Log, "Copying the backups to LIKES_BACKUP_REMOTE.")
	files, err := j.list()
	if err != nil {
		return err
	}
	var intact, deleted []string
	for _, f := range files {
		if isIntact(filepath.Join(j.Folder, f.name())) { // a file that was damaged here must not replace its good copy
			intact = append(intact, f.name())
		}
	}
	if !slices.Contains(intact, filepath.Base(newBackup)) {
		return fmt.Errorf("%s cannot be read back, so nothing was copied: check the disk", newBackup)
	}
	if err := j.Rclone(ctx, intact, "copy", "--size-only", j.Folder, alias+":"); err != nil {
		return err
	}
	if err := j.note(copiedNote, j.Remote); err != nil {
		return err
	}
	for _, old := range earlier {
		if !slices.ContainsFunc(files, func(f file) bool { return f.name() == old.name() }) {
			deleted = append(deleted, old.name())
		}
	}
	if len(deleted) == 0 {
		return nil
	}
	if err := j.Rclone(ctx, deleted, "delete", alias+":"); err != nil {
		fmt.Fprintln(j.Log, "Warning: old backups cannot be deleted at LIKES_BACKUP_REMOTE, so they stay there.")
	}
	return nil
}

// isIntact reports whether a file can be read, and has the right checksum if it is compressed.
func isIntact(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	var content io.Reader = f
	if strings.HasSuffix(path, ".gz") {
		content, err = gzip.NewReader(f)
	}
	if err == nil {
		_, err = io.Copy(io.Discard, content)
	}
	return err == nil
}

// RunRclone is a [Job.Rclone] that runs the program.
func (j *Job) RunRclone(ctx context.Context, names []string, arguments ...string) error {
	knownHosts := filepath.Join(j.Settings, knownHostsName)
	command := exec.CommandContext(ctx, "rclone", append(arguments, "--quiet", "--files-from-raw", "-")...)
	command.Env = append(command.Environ(),
		"RCLONE_CONFIG="+filepath.Join(j.State, "rclone.conf"),
		"RCLONE_CONFIG_"+alias+"_TYPE=alias",
		"RCLONE_CONFIG_"+alias+"_REMOTE="+j.Remote,
		// Without this, rclone takes any key. It also applies to a remote behind another, such as one that encrypts.
		"RCLONE_SFTP_KNOWN_HOSTS_FILE="+knownHosts)
	command.Stdin = strings.NewReader(strings.Join(names, "\n"))
	printed, err := command.CombinedOutput()
	fmt.Fprintf(j.Log, "%s", printed)
	switch text := string(printed); {
	case err == nil:
		return nil
	case command.ProcessState == nil:
		return fmt.Errorf("%w: install it with: sudo apt-get install rclone", err)
	case strings.Contains(text, "knownhosts:"), strings.Contains(text, "known_hosts_file"):
		return fmt.Errorf("nothing was sent to the SFTP server, because %s lacks its key: "+
			"check that key, and add it as docs/one-server.md#copies-over-sftp shows", knownHosts)
	}
	return fmt.Errorf(`copy the backups: rclone: %w: add or correct the remote with "sudo likes rclone config"; `+
		"a backup cannot read /home or /root, nor write to a folder of this server "+
		"(docs/one-server.md#what-a-backup-may-use)", err)
}
