import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const folder = new URL('../client/src/', import.meta.url)

function importsOf(file: string): string[] {
  return Array.from(readFileSync(new URL(file, folder), 'utf8').matchAll(/'\.\/([\w-]+)\.js'/g), ([, name]) => `${name}.ts`)
}

test("the client's imports have no cycle, not even of types", () => {
  const checked = new Set<string>()
  const check = (file: string, importers: string[]): void => {
    expect(importers).not.toContain(file)
    if (checked.has(file)) return
    checked.add(file)
    for (const imported of importsOf(file)) check(imported, [...importers, file])
  }
  for (const file of readdirSync(folder).filter((name) => name.endsWith('.ts'))) check(file, [])
})
