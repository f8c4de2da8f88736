// The Viewers of buttons to which the site has given none. Nobody is signed in to them.

import { attempt } from './attempt.js'
import { trimmed } from './requests.js'
import { Viewer } from './viewer.js'

// All copies of the script share them, so that none takes another's default for the site's own Viewer.
const shared = globalThis as unknown as Record<symbol, Map<string, Viewer> | undefined>
const viewers = (shared[Symbol.for('like-button viewers 1')] ??= new Map<string, Viewer>())

/** Returns the default Viewer of a gateway. A guest is kept under the address, so that must have one spelling. */
export function defaultViewerOf(address: string): Viewer {
  const gateway = trimmed(attempt(() => new URL(address || '/', globalThis.document?.baseURI)) ?? address)
  const viewer = viewers.get(gateway) ?? new Viewer({ gateway })
  viewers.set(gateway, viewer)
  return viewer
}

export const isDefault = (viewer: Viewer): boolean => [...viewers.values()].includes(viewer)
