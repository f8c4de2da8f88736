'use strict';

// Prints the software bill of materials of a release, in the format of CycloneDX 1.6:
//   node deploy/sbom.js VERSION LIBRARIES BOM…
// Each BOM is what cyclonedx-gomod has found in a program. LIBRARIES has a line for each Debian source package that is
// linked: its name and version. The page's packages are those that web/dist/licences.txt names, in the versions of
// web/package-lock.json.

const fs = require('node:fs');
const path = require('node:path');

const root = 'distributed-counter';

// page returns the page's packages as components.
function page(lock, licenses) {
  const shipped = new Set(licenses.split('\n'));
  return Object.entries(lock.packages)
    .map(([folder, locked]) => ({ name: folder.replace(/.*node_modules\//, ''), ...locked }))
    .filter(({ name }) => name && shipped.has(name))
    .map(({ name, version, license, integrity }) => {
      const purl = `pkg:npm/${name.replace('@', '%40')}@${version}`;
      const content = Buffer.from(integrity.replace('sha512-', ''), 'base64').toString('hex');
      const hashes = [{ alg: 'SHA-512', content }];
      return { 'bom-ref': purl, type: 'library', name, version, hashes, licenses: [{ license: { id: license } }], purl };
    });
}

// libraries returns Debian's source packages as components.
function libraries(text) {
  return text.split('\n').filter(Boolean).map((line) => {
    const [name, version] = line.split(' ');
    const purl = `pkg:deb/debian/${name}@${encodeURIComponent(version)}?arch=source`;
    return { 'bom-ref': purl, type: 'library', name, version, purl };
  });
}

// merge returns one document with the components of all programs, plus the components in the parameter others.
function merge(version, programs, others) {
  const components = new Map(others.map((each) => [each['bom-ref'], each]));
  const needs = new Map([[root, new Set(components.keys())]]);
  for (const { metadata, components: found, dependencies } of programs) {
    for (const each of found) components.set(each['bom-ref'], each);
    for (const { ref, dependsOn = [] } of dependencies) {
      const from = ref === metadata.component['bom-ref'] ? root : ref;
      needs.set(from, new Set([...(needs.get(from) ?? []), ...dependsOn]));
    }
  }
  const sorted = (map) => [...map].sort(([a], [b]) => (a < b ? -1 : 1));
  return {
    $schema: 'http://cyclonedx.org/schema/bom-1.6.schema.json',
    bomFormat: 'CycloneDX',
    specVersion: '1.6',
    version: 1,
    metadata: { component: { 'bom-ref': root, type: 'application', name: root, version } },
    components: sorted(components).map(([, each]) => each),
    dependencies: sorted(needs).map(([ref, on]) => ({ ref, dependsOn: [...on].sort() })),
  };
}

const [version, linked, ...programs] = process.argv.slice(2);
const read = (file) => fs.readFileSync(file, 'utf8');
const web = path.join(__dirname, '..', 'web');
const others = [
  ...page(JSON.parse(read(path.join(web, 'package-lock.json'))), read(path.join(web, 'dist', 'licences.txt'))),
  ...libraries(read(linked)),
];
const found = programs.map((file) => JSON.parse(read(file)));
process.stdout.write(`${JSON.stringify(merge(version, found, others), null, 1)}\n`);
