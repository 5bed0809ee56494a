// Images to upload or to serve.

/** A GIF of one pixel, with a comment that a new encoding drops. */
export const GIF = Buffer.from(
  "GIF89a\x01\0\x01\0\x80\0\0\xff\0\0\0\0\0\x21\xfe\x06secret\0\x2c\0\0\0\0\x01\0\x01\0\0\x02\x02\x44\x01\0\x3b",
  "latin1",
);
