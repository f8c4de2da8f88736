import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { Page } from 'playwright-core'

export const axe = readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8')

type Axe = { run(part: string): Promise<{ violations: { id: string; nodes: { html: string; failureSummary: string }[] }[] }> }

/** Returns the accessibility problems that the checker axe finds in a part of a page. */
export async function axeFindings(page: Page, part = 'html'): Promise<string[]> {
  await page.evaluate(axe) // the page's Content Security Policy forbids adding axe as a script element
  return page.evaluate(async (part) => {
    const { violations } = await (globalThis as unknown as { axe: Axe }).axe.run(part)
    return violations.map((v) => `${v.id}: ${v.nodes.map((n) => `${n.html} ${n.failureSummary}`).slice(0, 3).join('\n')}`)
  }, part)
}

type Shifts = { moved: [number, string][] }

/**
 * Records all layout shifts, beginning with the next page load. That load gets no fonts: a first visit uses them only
 * if they come in time, and the wider fallback fonts are the harder case.
 */
export async function watchShifts(page: Page): Promise<void> {
  await page.route('**/*.woff2', (route) => route.fulfill({ contentType: 'font/woff2', body: '' }))
  await page.addInitScript(() => {
    const seen = globalThis as unknown as Shifts
    seen.moved = []
    new PerformanceObserver((list) => {
      for (const entry of list.getEntries() as unknown as { value: number; sources: { node?: Node }[] }[]) {
        seen.moved.push([entry.value, entry.sources.map(({ node }) => node instanceof Element ? `${node.nodeName}.${node.className}` : node?.textContent).join(' ')])
      }
    }).observe({ type: 'layout-shift', buffered: true })
  })
}

/** Returns the sum of all layout shifts, and a text that lists the elements that have moved. */
export async function shifts(page: Page): Promise<{ sum: number; what: string }> {
  const moved = await page.evaluate(() => (globalThis as unknown as Shifts).moved)
  return { sum: moved.reduce((sum, [value]) => sum + value, 0), what: JSON.stringify(moved) }
}
