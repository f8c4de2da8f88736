/** The SVG path of the heart, in a square of 24 pixels. The gateway's badge uses the same path. */
export const heart =
  'M12 20.5S3.5 15.2 3.5 9.3C3.5 6.3 5.7 4.5 8 4.5c1.7 0 3.2 1 4 2.6.8-1.6 2.3-2.6 4-2.6 2.3 0 4.5 1.8 4.5 4.8 0 5.9-8.5 11.2-8.5 11.2z'
