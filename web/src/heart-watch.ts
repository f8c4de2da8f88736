import type { LikeState, Viewer } from '../client/src/viewer'
import type { Api } from './api'

/**
 * Tells the API's health what becomes of a viewer's clicks on a video, since a Viewer sends them by itself. Returns a
 * function that ends this once the last click is over.
 */
export function watchHeart(viewer: Pick<Viewer, 'follow'>, id: string, api: Pick<Api, 'heard'>): () => void {
  let [waited, wanted] = [false, true]
  const changed = ({ pending, delayed, error }: LikeState) => {
    if (delayed) api.heard('delayed')
    else if (waited && !pending && !error) api.heard('confirmed')
    waited = pending
    if (!wanted && !pending) stop()
  }
  const stop = viewer.follow(id, changed, { count: false })
  return () => {
    wanted = false
    if (!waited) stop()
  }
}
