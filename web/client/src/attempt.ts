/** Returns the result of `use`, or undefined if it throws because the browser lacks or forbids a feature. */
export function attempt<T>(use: () => T): T | undefined {
  try {
    return use()
  } catch {
    return undefined
  }
}
