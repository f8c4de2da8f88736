import type { Locator, Page } from 'playwright-core'
import { expect } from 'vitest'
import { pane, patience } from './world'

// The helpers in this file read the page and act on it as a user does.

const lookEvery = 50

type Matchers = Pick<ReturnType<typeof expect<unknown>>, 'toBe' | 'toEqual' | 'toContain' | 'toMatch' | 'toBeGreaterThan' | 'toBeLessThan'>
type Eventually = { [M in keyof Matchers]: (want: Parameters<Matchers[M]>[0]) => Promise<void> }

/**
 * Waits until an expectation holds, as in `eventually(() => count()).toBe(3)`. It replaces Vitest's
 * expect.poll, which works in only one test at a time.
 */
export function eventually(look: () => unknown): Eventually {
  const asked = new Error()
  const until = (matcher: keyof Matchers) => async (want: unknown) => {
    for (const end = Date.now() + patience; ; ) {
      try {
        return (expect(await look())[matcher] as (want: unknown) => void)(want)
      } catch (error) {
        if (Date.now() < end) {
          await new Promise((done) => setTimeout(done, lookEvery))
          continue
        }
        if (error instanceof Error) error.stack = asked.stack!.replace('Error', error.message)
        throw error
      }
    }
  }
  const matchers = ['toBe', 'toEqual', 'toContain', 'toMatch', 'toBeGreaterThan', 'toBeLessThan'] as const
  return Object.fromEntries(matchers.map((matcher) => [matcher, until(matcher)])) as Eventually
}

export const card = (page: Page, id: string): Locator => page.locator(`[data-video="${id}"]`)

const whole = (text: string | null): number | undefined => (text && /\d/.test(text) ? Number(text.replace(/\D/g, '')) : undefined)

/** Returns a video's lifetime total, as shown. */
export const total = async (page: Page, id: string) => whole(await card(page, id).locator('[data-total]').textContent())

/** Returns a video's running count, as shown. `row` selects the window length. */
export const running = async (page: Page, id: string, row: number) =>
  whole(await card(page, id).locator(`[data-row="${row}"] [data-running] .count`).textContent())

/** Returns a video's count in the last finished window, as shown. `row` selects the window length. */
export const finished = async (page: Page, id: string, row: number) =>
  whole(await card(page, id).locator(`[data-row="${row}"] [data-finished]`).textContent())

/** Returns a sum from the generator's ledger, which lists how many likes were planned, sent and counted. */
export const ledger = async (page: Page, is: 'planned' | 'sent' | 'counted') =>
  whole(await page.locator(`[data-sum="${is}"]`).textContent())

export const cell = (page: Page, row: number, minute: number): Locator => page.locator(`[data-cell="${row}.${minute}"]`)

/** Returns the text that shows whether counts arrive and likes are accepted. */
export const lamps = (page: Page) => page.locator('.connections').innerText()

/** Matches the text that `lamps` returns while the counts on the page are stale. */
export const asOf = /Counts as of \d\d:\d\d:\d\d/

/** Waits until the page is connected to the gateway and to the API, and shows either counts or the generator's plan. */
export const ready = async (page: Page) => {
  await eventually(() => lamps(page)).toMatch(/^Live\s+Accepting likes$/)
  await eventually(() => page.locator('.card [data-total], .plan-sums .plan-all').first().textContent()).toMatch(/\d/)
}

/** Opens the like generator in another tab of a page's browser. */
export async function generator(page: Page): Promise<Page> {
  const sender = await page.context().newPage()
  await sender.goto(new URL('/generate', page.url()).href)
  await ready(sender)
  return sender
}

let clipboard = Promise.resolve()

/** Pastes text at the focus. All pages share one clipboard, so calls run one at a time. */
export function paste(page: Page, text: string): Promise<void> {
  const pasted = clipboard.then(async () => {
    await page.evaluate((t) => navigator.clipboard.writeText(t), text)
    await page.keyboard.press('Control+V')
  })
  clipboard = pasted.catch(() => undefined)
  return pasted
}

/** Fills in the generator's plan. Each element of `lines` holds the numbers of likes for one video, by window. */
export async function plan(page: Page, lines: number[][]): Promise<void> {
  await cell(page, 0, 0).focus()
  await paste(page, lines.map((line) => line.join('\t')).join('\n'))
  await eventually(() => cell(page, lines.length - 1, 9).inputValue()).toBe(String(lines.at(-1)!.at(-1)))
}

/**
 * Waits until a new window of ten panes begins. All likes that are sent right afterward fall into that window,
 * and also into a single window of five panes.
 */
export const earlyInWindows = () => eventually(() => Date.now() % (10 * pane)).toBeLessThan(pane)

export const send = (page: Page): Locator => page.getByRole('button', { name: /^(Send likes|Wait)$/ })

/** Waits until the generator has sent all likes of its plan. */
export async function sentAll(page: Page, likes: number): Promise<void> {
  await eventually(() => page.locator('.run-state').innerText()).toContain('Finished')
  await eventually(() => ledger(page, 'sent')).toBe(likes)
}

/** Waits until all windows in the generator's ledger are final, and returns the sums: planned, sent, counted. */
export async function settled(page: Page): Promise<number[]> {
  const open = page.locator('.ledger td[data-settled="false"]')
  await eventually(() => open.count()).toBe(0)
  const lines = await page.locator('.ledger tbody tr').evaluateAll((rows) =>
    rows.map((row) => [...row.querySelectorAll('td')].map((td) => Number.parseInt(td.textContent!.replace(/,/g, ''), 10))),
  )
  return [0, 1, 2].map((column) => lines.reduce((sum, line) => sum + line[column]!, 0))
}
