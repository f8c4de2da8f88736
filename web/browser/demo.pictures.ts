import { execFile } from 'node:child_process'
import { statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import type { Page } from 'playwright-core'
import { expect, test } from 'vitest'
import { Clone, root } from './demo'
import { eventually, running } from './sight'
import { launch, pane } from './world'

// Takes the pictures of `make demo` in docs/images. It needs ffmpeg, and a machine that does nothing else:
//   make build && cd web && npm run test:browser -- --mode pictures

const images = join(root, 'docs/images')
const video = 'animals/owl'
const width = 1280
const loop = 10 * pane // the longest window, after which the animation repeats without a jump of its bars
const framesPerSecond = 20

type Frame = { at: number; png: string }

const ffmpeg = (...words: string[]): Promise<unknown> => promisify(execFile)('ffmpeg', ['-y', '-loglevel', 'error', ...words])

/** Makes the page's window end a little below an element. */
async function showDownTo(page: Page, selector: string): Promise<void> {
  const box = (await page.locator(selector).first().boundingBox())!
  await page.setViewportSize({ width, height: Math.round(box.y + box.height) + 20 })
}

/** Returns what the browser draws during one loop, with the times in seconds. */
async function record(page: Page): Promise<Frame[]> {
  const frames: Frame[] = []
  const session = await page.context().newCDPSession(page)
  session.on('Page.screencastFrame', ({ data, metadata, sessionId }) => {
    frames.push({ at: metadata.timestamp!, png: data })
    session.send('Page.screencastFrameAck', { sessionId }).catch(() => undefined) // the last may come after the end
  })
  await session.send('Page.startScreencast', { format: 'png' })
  await sleep(loop)
  await session.send('Page.stopScreencast')
  return frames.sort((a, b) => a.at - b.at)
}

/** Writes frames as a GIF, with dir for temporary files. It fails if the result stutters, or is too large. */
async function animate(frames: Frame[], dir: string, file: string): Promise<void> {
  const shown = Array.from({ length: (loop / 1000) * framesPerSecond }, (_, i) =>
    frames.findLast(({ at }) => at <= frames[0]!.at + i / framesPerSecond)!)
  shown.forEach(({ png }, i) => writeFileSync(join(dir, `${i}.png`), png, 'base64'))
  const palette = 'split[a][b];[a]palettegen[p];[b][p]paletteuse=dither=none'
  await ffmpeg('-framerate', String(framesPerSecond), '-i', join(dir, '%d.png'), '-vf', palette, file)
  expect.soft(new Set(shown).size, 'too few frames: is the machine busy?').toBeGreaterThan(0.95 * shown.length)
  expect(statSync(file).size).toBeLessThan(2_000_000)
}

test('the pictures of the manual', async ({ onTestFinished }) => {
  const clone = new Clone(onTestFinished)
  const demo = await clone.make('demo', { TZ: 'UTC' })
  await demo.ready()
  const browser = await launch()
  onTestFinished(() => browser.close())
  const page = await browser.newPage({ viewport: { width, height: 800 }, locale: 'en-US', timezoneId: 'UTC', bypassCSP: true })
  await page.goto(demo.origin)
  await eventually(() => running(page, video, 2)).toBeGreaterThan(0)
  await page.reload() // a first visit uses the fonts only if they come in time
  await page.locator('.card h3').first().waitFor()
  await showDownTo(page, '.card')

  // A whole window passes, so that each card has its chart and its final counts. The animation begins in the next.
  await sleep(2.65 * loop - (Date.now() % loop))
  // The page moves the windows' bars in ten steps a pane. The animation also has the positions in between.
  const firstStep = '[style*="--now: 0.00"], [style*="--now: 0;"]' // in which the bars would glide backward
  await page.addStyleTag({ content: `.now:not(${firstStep}) .track i { transition: transform ${pane / 10}ms linear }` })
  const frames = await record(page)
  await page.screenshot({ path: join(images, 'page.png') })

  for (const [name, path, last] of [['video', `v/${encodeURIComponent(video)}`, '.past'], ['overview', 'overview', '.overview']] as const) {
    await page.goto(`${demo.origin}/${path}`)
    await eventually(() => page.locator('.plot-past').first().getAttribute('d')).toMatch(/^M/)
    await eventually(() => page.locator('[aria-busy=true]').count()).toBe(0)
    await showDownTo(page, last)
    await sleep(loop - ((Date.now() + 1.2 * pane) % loop)) // late in all three windows, when their counts differ
    await page.screenshot({ path: join(images, `${name}.png`) })
  }
  await animate(frames, clone.dir, join(images, 'demo.gif'))
}, 300_000)
