import { expect, test } from 'vitest'
import { matching } from '../src/listing'

const videos = ['Tides of Trieste', 'Żółć, the color', 'A year of tides'].map((title, i) => ({ id: `video-${i}`, title }))
const found = (search: string) => matching(videos, search).map(({ id }) => id)

test('a search matches words in any order, ignores accents, and also matches ids', () => {
  expect(found('  ')).toEqual(['video-0', 'video-1', 'video-2'])
  expect(found('TIDES')).toEqual(['video-0', 'video-2'])
  expect(found('tides year')).toEqual(['video-2'])
  expect(found('zo')).toEqual(['video-1'])
  expect(found('video-1')).toEqual(['video-1'])
  expect(found('tides moss')).toEqual([])
})

test.for([
  ["grandma's", 'Grandma’s', true], ['grandma’s', "Grandma's", true], ['lodz', 'Łódź', true], ['strasse', 'Straße', true],
  ["don't", 'Don´t', true], ['"live"', '“Live”', true], ['a-z', 'A–Z', true],
  ['"rhubarb pie"', 'Rhubarb pie', true], ['rhubarb,', 'Rhubarb pie', true], ['grandmas', 'Grandma’s', true], ['(pie).', 'Pie', true], ['c++', 'Cats', false],
  ['soren', 'Søren', true], ['οδοσ', 'Οδός', true], ['किताब', 'किताब', true], ['किताब', 'कुतुब', false], ['猫', '犬', false],
] as const)('whether %s finds %s is %s', ([search, title, finds]) => {
  expect(matching([{ id: '1', title }], search).length > 0).toBe(finds)
})

test('a search reads an id that is a path, and puts titles first', () => {
  const list = [{ id: '/caf%C3%A9s/noir', title: 'Black' }, { id: '7', title: 'Cafés of Trieste' }]
  expect(matching(list, 'cafés').map(({ id }) => id)).toEqual(['7', '/caf%C3%A9s/noir'])
  expect(matching(list, '/caf%C3%A9s/').map(({ id }) => id)).toEqual(['/caf%C3%A9s/noir'])
})
