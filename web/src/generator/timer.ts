/** Milliseconds between two calls if there are no workers. */
const every = 50

/**
 * Calls back often, and never stops. It uses a worker, because browsers let the timers of a page in the background fire
 * only once a second, or once a minute.
 */
export function callOften(call: () => void): void {
  try {
    // The worker is a separate file, because the Content-Security-Policy allows only scripts of this origin.
    const worker = new Worker(new URL('./timer-worker.ts', import.meta.url), { type: 'module' })
    worker.onmessage = call
    // If the worker's script does not load or a policy forbids it, there is no exception, only this event.
    worker.addEventListener('error', () => setInterval(call, every), { once: true })
  } catch {
    setInterval(call, every)
  }
}
