//go:build unix

package chaos_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// needCommand skips the test unless a command succeeds.
func needCommand(t *testing.T, what, command string) {
	t.Helper()
	if exec.CommandContext(t.Context(), "bash", "-c", command).Run() != nil {
		t.Skipf("needs %s, but this command fails: %s", what, command)
	}
}

// recountWith runs the given build of the program "standalone", with an empty data folder.
// It checks that the program counts a like.
func (c *checkout) recountWith(standalone string) {
	c.Helper()
	settings := fmt.Sprintf("COUNTER_ADMIN_ADDR=127.0.0.1:0 COUNTER_DATA_DIR='%s' ", c.TempDir())
	stop := c.terminal(settings+standalone, c.env["COUNTER_API_ADDR"])
	defer stop()
	c.awaitAnswer("/videos/cat/likes", `"stale":false`)
	c.sent = 0
	c.recount()
}

const onDebian12 = "grep -qx VERSION_CODENAME=bookworm /etc/os-release"

// TestRemediesOfRelease runs two scripts that fail without a release, and builds the release as they advise. The test
// then pushes the release's images to a registry, pulls one image back, and counts a like with the program in it.
func TestRemediesOfRelease(t *testing.T) {
	needTools(t)
	needCommand(t, "Debian's packages docker-registry and skopeo", "command -v docker-registry && command -v skopeo")
	c := useClone(t)
	registry, dir := freeAddr(t), t.TempDir()
	c.write(filepath.Join(dir, "registry.yml"),
		fmt.Sprintf("version: 0.1\nhttp: {addr: %q}\nstorage: {inmemory: {}}\n", registry))
	home := fmt.Sprintf("HOME='%s' ", dir) // for the file below, from which skopeo learns that the registry has no TLS
	c.write(filepath.Join(dir, ".config/containers/registries.conf"),
		fmt.Sprintf("[[registry]]\nlocation = %q\ninsecure = true\n", registry))
	c.terminal(fmt.Sprintf("docker-registry serve '%s/registry.yml'", dir), registry)

	push := home + "scripts/release/push-images.sh v1.2.3 " + registry + "/counter"
	c.prints(push, "has no images: make release VERSION=v1.2.3")
	c.prints("make test-release", "make release test-release VERSION=v1.2.3")
	c.prints("make release test-release VERSION=v1.2.3 && echo passed", "counted once despite kill -9\npassed")
	c.works(push)
	c.works(home + "skopeo copy docker://" + registry + "/counter/standalone:v1.2.3 dir:dist/pulled")
	c.works(`cd dist/pulled && for blob in *; do ! gzip -t "$blob" || tar -xzf "$blob"; done`)
	c.recountWith("dist/pulled/usr/local/bin/standalone")
}

// TestRemediesOfCompile follows the remedies that scripts/build/compile.sh prints when it cannot link RocksDB.
func TestRemediesOfCompile(t *testing.T) {
	needTools(t)
	needCommand(t, "Debian 12 with the package qemu-user-static", onDebian12+" && command -v qemu-riscv64-static")
	c := useCheckout(t, copyRepository(t))
	compile := func(store, architecture string) string {
		return fmt.Sprintf("STORE=%s scripts/build/compile.sh linux/%s dist/compiled ./standalone", store, architecture)
	}
	c.prints(compile("rocksdb", "riscv64"), "for others, STORE=memory")
	c.works(compile("memory", "riscv64"))
	c.recountWith("qemu-riscv64-static dist/compiled/standalone")

	c.works("mkdir dist/bin && ln -s $(type -P bash awk dirname mkdir go) dist/bin")
	const withoutApt = "PATH=$PWD/dist/bin "
	c.prints(withoutApt+compile("rocksdb", runtime.GOARCH), "run this in a Debian 12 container, or with STORE=memory")
	c.works(withoutApt + compile("memory", runtime.GOARCH))
	c.recountWith("dist/compiled/standalone")

	for _, store := range []string{"memory", "rocksdb"} {
		// Imitate the RocksDB that scripts/build/compile.sh unpacks on Debian 13. Only the files that the script reads
		// are needed.
		static := filepath.Join(c.dir, "dist/static", runtime.GOARCH)
		c.write(static+"/complete", "")
		c.write(static+"/include/rocksdb/version.h",
			"#define ROCKSDB_MAJOR 9\n#define ROCKSDB_MINOR 10\n#define ROCKSDB_PATCH 0\n")
		c.prints(compile("rocksdb", runtime.GOARCH), "compile on Debian 12, or with STORE=memory")
		c.works(compile(store, runtime.GOARCH))
		c.recountWith("dist/compiled/standalone")
	}
}

// TestRemedyOfTryFresh runs scripts/test/try-fresh.sh as a user who is not root. The script itself counts a like.
func TestRemedyOfTryFresh(t *testing.T) {
	needTools(t)
	c := useClone(t)
	user := "PKG=- " // the script need not run the tests
	if os.Getuid() == 0 {
		c.works(`mkdir dist/home && go env -changed | tr -d "'" | grep -v CACHE >dist/home/go.env`)
		c.works("chmod 711 .. && chown -hR 65534:65534 .")
		user += "HOME=$PWD/dist/home GOENV=$PWD/dist/home/go.env setpriv --reuid=65534 --regid=65534 --clear-groups "
	}
	c.prints(user+"scripts/test/try-fresh.sh bookworm", "use sudo, or try scripts/test/try-fresh.sh pure")
	if out := c.works(user + "scripts/test/try-fresh.sh pure"); !strings.Contains(out, "the count is kept") {
		t.Errorf("scripts/test/try-fresh.sh did not report that the count is kept:\n%s", out)
	}
}

// write writes a file, and creates its folder.
func (c *checkout) write(name, text string) {
	c.Helper()
	if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
		c.Fatal(err)
	}
	if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
		c.Fatal(err)
	}
}
