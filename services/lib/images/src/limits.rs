//! The size limits of images.

/// Larger pictures have no preview.
pub const PREVIEW_SOURCE_MAX: u64 = 32 << 20;

/// A photo of a phone, as a program may send it.
pub(crate) const PROFILE_PICTURE_BYTES_MAX: usize = 10 << 20;

/// In pixels: a profile's card on a dense screen.
pub(crate) const PROFILE_PICTURE_SIDE: u32 = 256;

/// An animation keeps its frames, and a picker shows dozens of them.
pub(crate) const EMOJI_PICTURE_BYTES_MAX: usize = 256 << 10;

/// In pixels, of the picture that arrives.
pub(crate) const EMOJI_SOURCE_SIDE_MAX: u32 = 1024;

/// In pixels, of a stored emoji that does not move.
pub(crate) const EMOJI_SIDE: u32 = 128;

/// What is read of a linked page, and the size of its picture.
pub const LINK_RESPONSE_BYTES_MAX: usize = 1_000_000;
