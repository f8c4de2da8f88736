import type { Page } from 'playwright-core'

type Traced = { name: string; ph: string; pid: number; tid: number; tdur?: number; args: { name?: string } }

/**
 * Returns the CPU time of each task of the page's main thread during an action, in milliseconds,
 * longest first. Unlike elapsed time, CPU time does not depend on what else the machine is doing.
 */
export async function tasks(page: Page, during: () => Promise<unknown>): Promise<number[]> {
  const browser = await page.context().browser()!.newBrowserCDPSession()
  const traced: Traced[] = []
  browser.on('Tracing.dataCollected', ({ value }) => traced.push(...(value as unknown as Traced[])))
  await browser.send('Tracing.start', {
    transferMode: 'ReportEvents',
    traceConfig: { includedCategories: ['disabled-by-default-devtools.timeline', '__metadata'] },
  })
  await during()
  const complete = new Promise((done) => browser.once('Tracing.tracingComplete', done))
  await browser.send('Tracing.end')
  await complete
  await browser.detach()
  const thread = ({ pid, tid }: Traced) => `${pid} ${tid}`
  const main = new Set(traced.filter((e) => e.name === 'thread_name' && e.args.name === 'CrRendererMain').map(thread))
  const found = traced.filter((e) => e.ph === 'X' && e.name === 'RunTask' && main.has(thread(e)))
  return found.map((e) => (e.tdur ?? Number.NaN) / 1000).sort((a, b) => b - a)
}

/**
 * How much the page has drawn. The field `since` is the time at which counting began, `commits` is the number of
 * draws, and `most` is the largest number of videos that changed in one draw.
 */
export type Work = { commits: number; most: number; since: number }

/** Counts the page's draws in globalThis.work. It must run in the page, before the page's own scripts. */
export function countWork(): void {
  const work: Work = { commits: 0, most: 0, since: 0 }
  // React reports each draw to this hook, which is meant for its developer tools.
  const hook = { supportsFiber: true, inject: () => 1, checkDCE() {}, onCommitFiberUnmount() {}, onPostCommitFiberRoot() {} }
  Object.assign(globalThis, { work, __REACT_DEVTOOLS_GLOBAL_HOOK__: { ...hook, onCommitFiberRoot: () => work.commits++ } })
  const seen = new MutationObserver((changes) => {
    const cards = changes.map(({ target }) => (target instanceof Element ? target : target.parentElement)?.closest('.card'))
    work.most = Math.max(work.most, new Set(cards.filter(Boolean)).size)
  })
  seen.observe(document, { subtree: true, childList: true, characterData: true, attributes: true })
}
