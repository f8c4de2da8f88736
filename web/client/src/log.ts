const logged = new Set<string>()

/** Writes to the console, unless the page has had the same message: all of its elements may share one problem. */
export function logOnce(level: 'warn' | 'error', problem: string | Error, ...details: unknown[]): void {
  if (logged.has(String(problem))) return
  logged.add(String(problem))
  console[level](problem, ...details)
}
