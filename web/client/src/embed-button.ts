// A gateway serves this module as /like-button.js. It has both elements and loads no other file, which a cache might
// hold in another version.

import './embed.js'
import { LikeButtonElement } from './button.js'
import { defaultViewerOf } from './default-viewers.js'

// Until the site sets its own Viewer, the buttons show this gateway's counts, and nobody is signed in.
const script = import.meta.url
LikeButtonElement.viewer ??= defaultViewerOf(new URL('.', script).href)

export * from './button.js'
