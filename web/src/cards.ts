import type { Video } from './types'

/** The first of the three videos that the API lists if it has no file of videos. The id never changes. */
const example = '93f98662-8907-4f43-bb4c-280501481046'
const mostUnlisted = 9 // with the examples, they fill the first page

export const hasOnlyExamples = (listed: readonly Video[]): boolean => listed.length === 3 && listed[0]?.id === example

/**
 * Returns the videos that get a card. A site's own list is shown as it is, because anybody can like any id. But if the
 * list has only the examples, the real videos are those that are liked, and they come first. A video that had a card
 * `before` keeps its place, unless a liked video needs it. The most liked videos `ever` fill the places that are left.
 */
export function withLiked(listed: readonly Video[], liked: readonly Video[], before: readonly Video[], ever: readonly Video[] = []): readonly Video[] {
  if (!hasOnlyExamples(listed)) return listed
  const lacks = (videos: readonly Video[]) => (video: Video) => !videos.some(({ id }) => id === video.id)
  const unlisted = [...before.filter(({ id, title }) => id === title), ...liked.filter(lacks(before))].filter(lacks(listed))
  const dropped = unlisted.filter(lacks(liked)).slice(0, Math.max(0, unlisted.length - mostUnlisted))
  const older = ever.filter(lacks(unlisted)).filter(lacks(listed))
  return [...[...unlisted.filter(lacks(dropped)), ...older].slice(0, mostUnlisted), ...listed]
}
