// Keeps values across reloads. If the browser's storage is disabled or full, nothing is kept, and the
// page still works.

export function recall<T>(store: 'local' | 'session', key: string, read: (value: unknown) => T | undefined): T | undefined {
  try {
    const text = storage(store).getItem(key)
    return text === null ? undefined : read(JSON.parse(text))
  } catch {
    return undefined
  }
}

export function remember(store: 'local' | 'session', key: string, value: unknown): void {
  try {
    if (value === undefined) storage(store).removeItem(key)
    else storage(store).setItem(key, JSON.stringify(value))
  } catch {
    // The page works without storage.
  }
}

const storage = (store: 'local' | 'session') => (store === 'local' ? localStorage : sessionStorage)
