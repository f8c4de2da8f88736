import { expect, test } from 'vitest'
import { withLiked } from '../src/cards'

const examples = ['93f98662-8907-4f43-bb4c-280501481046', 'b', 'c'].map((id) => ({ id, title: `Example ${id}` }))
const liked = (ids: string) => [...ids].map((id) => ({ id, title: id }))
const cards = (...rankings: string[]) =>
  rankings.reduce((before, ids) => [...withLiked(examples, liked(ids), before)], examples).map(({ id }) => id[0]).join('')

test('liked videos come before the examples, and keep their places', () => {
  expect(cards('')).toBe('9bc')
  expect(cards('xb')).toBe('x9bc')
  expect(cards('x', 'yx', '')).toBe('xy9bc')
  expect(cards('defghi', 'djklmn'), 'the oldest videos that are not liked now give way').toBe('dghijklmn9bc')
})

test('a site’s own list gains no videos', () => {
  expect(withLiked(examples.slice(1), liked('x'), [])).toEqual(examples.slice(1))
})

test('videos that were liked earlier get the places that are left', () => {
  const ids = (now: string) => withLiked(examples, liked(now), [], liked('xyb')).map(({ id }) => id[0]).join('')
  expect([ids('y'), ids('defghijk')]).toEqual(['yx9bc', 'defghijkx9bc'])
})
