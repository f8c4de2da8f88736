import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { Clone, type Run } from './demo'
import { freePorts } from './program'
import { eventually, running } from './sight'
import { launch, patience } from './world'

// The list of `make run`. MODE=dev likes the first two.
const examples = ['93f98662-8907-4f43-bb4c-280501481046', '69e7266c-753e-4ed3-b7fc-9035133a293f', '00000000-0000-4000-8000-000000000001']
const day = 86_400_000

let browser: Browser
beforeAll(async () => void (browser = await launch()))
afterAll(() => browser?.close())

async function get<T>(url: string): Promise<T> {
  const answer = await fetch(url)
  expect(answer.status, url).toBe(200)
  return answer.json() as Promise<T>
}

async function listed(run: Run): Promise<string[]> {
  const videos = await get<{ unique_identifier: string }[]>(`http://${run.api}/videos/metadata`)
  return videos.map((video) => video.unique_identifier)
}

const likesOf = (run: Run, id: string): string => `${run.origin}/videos/${encodeURIComponent(id)}/likes`
const total = async (run: Run, id: string): Promise<number> => (await get<{ total: number }>(likesOf(run, id))).total

type Day = { count: number; total: number }

async function days(run: Run, id: string): Promise<Day[]> {
  const from = new Date(Date.now() - 370 * day).toISOString()
  return (await get<{ counts: Day[] }>(`${likesOf(run, id)}/history?window=1d&from=${from}`)).counts
}

test('the demo has six videos that count, and a year that adds up to their totals', { concurrent: false }, async ({ onTestFinished }) => {
  const demo = await new Clone(onTestFinished).make('demo')
  await demo.ready()
  const ids = await listed(demo)
  expect(ids).toHaveLength(6)
  expect(ids).toEqual(expect.arrayContaining(examples.slice(0, 2)))
  await eventually(demo.output).toContain(`/videos/${encodeURIComponent(ids[0]!)}/likes`) // the example for curl

  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } })
  onTestFinished(() => page.close())
  page.setDefaultTimeout(patience)
  await page.goto(demo.origin)
  await page.getByText('generated likes').waitFor()
  for (const id of ids) await eventually(() => running(page, id, 2)).toBeGreaterThan(0)
  const cutOff = await page.locator('.trending-title, .card h3, [data-total]').evaluateAll((all) =>
    all.filter((each) => each.scrollWidth > each.clientWidth).map((each) => each.textContent))
  expect(cutOff).toEqual([])

  await page.getByLabel('Period').selectOption('2 s')
  const falls = await page.locator('.trending').evaluate((list) => new Promise((done) => {
    const windows = new Map<string, Map<string, number>>()
    const falls: string[] = []
    new MutationObserver(() => {
      const bounds = /\S+–\S+/.exec(list.querySelector('.ranks-period p')!.textContent)?.[0]
      if (!bounds) return
      const counts = windows.get(bounds) ?? new Map<string, number>()
      windows.set(bounds, counts)
      for (const place of list.querySelectorAll('li')) {
        const title = place.querySelector('a')!.textContent
        const count = Number(place.querySelector('b')!.textContent.replaceAll(',', ''))
        if (count < (counts.get(title) ?? 0)) falls.push(`${title}, ${bounds}: ${counts.get(title)} to ${count}`)
        counts.set(title, count)
      }
      if (windows.size > 6) done(falls)
    }).observe(list, { subtree: true, childList: true, characterData: true })
  }))
  expect(falls).toEqual([])

  await eventually(async () => (await days(demo, examples[0]!)).length).toBeGreaterThan(364)
  for (const id of ids) {
    // The last day has live likes by now, so its total is the processor's.
    await eventually(async () => {
      const all = await days(demo, id)
      return all.reduce((sum, { count }) => sum + count, 0) - all.at(-1)!.total
    }).toBe(0)
    expect(await total(demo, id)).toBeGreaterThan(1_000_000)
  }
  await eventually(demo.output).toContain('backfilled the history')
  expect(demo.output()).not.toContain('more likes than the totals')

  for (const path of [`v/${examples[0]}`, 'overview']) {
    await page.goto(`${demo.origin}/${path}`)
    await page.getByText('generated likes').waitFor()
    // The first bar stands at the left edge.
    await eventually(() => page.locator('.plot-past').first().getAttribute('d')).toMatch(/^M[01]\.\d+ /)
  }
})

test('nothing of the demo reaches the data of make run', { concurrent: false }, async ({ onTestFinished }) => {
  const clone = new Clone(onTestFinished)
  // The script's own check looks only at 127.0.0.1, so it does not see this broker.
  const real = await clone.make('run', { COUNTER_KAFKA_ADDR: `127.0.0.2:${(await freePorts(1))[0]}` })
  await real.ready()

  for (const [name, address] of Object.entries({ COUNTER_KAFKA_ADDR: real.kafka, COUNTER_API_ADDR: real.api })) {
    const refused = await clone.make('demo', { [name]: address })
    expect(await refused.ended).not.toBe(0)
    expect(refused.output()).toContain(name)
  }

  const demo = await clone.make('demo', { KAFKA_BROKERS: real.kafka, COUNTER_DATA_DIR: 'data', COUNTER_GATEWAY_DIR: 'data' })
  await demo.ready()
  const ids = await listed(demo)
  for (const id of ids) await eventually(() => total(demo, id)).toBeGreaterThan(1_000_000)
  await demo.stop('SIGKILL')
  await real.stop()

  const again = await clone.make('run', { COUNTER_KAFKA_ADDR: demo.kafka, COUNTER_API_ADDR: demo.api })
  await again.ready()
  await fetch(`http://${again.api}/videos/cat/likes`, { method: 'POST' })
  await eventually(() => total(again, 'cat')).toBe(1)
  expect(await listed(again)).toEqual(examples)
  for (const id of [...ids, ...examples]) {
    expect(await total(again, id), id).toBe(0)
    expect(await days(again, id), id).toEqual([])
  }
  const page = await browser.newPage()
  onTestFinished(() => page.close())
  await page.goto(again.origin)
  await eventually(() => page.locator('.card h3').count()).toBeGreaterThan(0)
  expect(await page.getByText('generated likes').count()).toBe(0)
})

test('a list of the user’s own is liked from zero, and a second demo leaves the first alone', { concurrent: false }, async ({ onTestFinished }) => {
  const clone = new Clone(onTestFinished)
  const ids = ['a "quoted" id', '猫']
  writeFileSync(join(clone.dir, 'own.json'), JSON.stringify(ids.map((id) => ({ id, title: id }))))
  const demo = await clone.make('demo', { COUNTER_VIDEOS_FILE: 'own.json' })
  await demo.ready()

  for (const settings of [{}, { COUNTER_KAFKA_ADDR: demo.kafka }] as Record<string, string>[]) {
    expect(await (await clone.make('demo', settings)).ended).toBe(1)
    expect(existsSync(join(clone.dir, 'data/demo/kafka'))).toBe(true)
  }

  expect(await listed(demo)).toEqual(ids)
  for (const id of [...ids, examples[0]!]) {
    await eventually(() => total(demo, id)).toBeGreaterThan(0)
    expect(await total(demo, id)).toBeLessThan(10_000)
  }
})
