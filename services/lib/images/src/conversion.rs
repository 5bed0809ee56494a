//! What the process of previews makes of a profile picture, a custom emoji and the picture of a link.
//!
//! Must hold: a still picture is encoded anew from its pixels and its colour profile, so that nothing
//! else in it, such as the place where it was taken, reaches other users. An animated emoji
//! keeps only its frames.

use content::media_type::OF_BROWSERS;
use image::{DynamicImage, ImageDecoder as _, ImageError};

use super::animation;
use super::process::{self, PIXELS_MAX, SIDE, SIDE_MAX};
use crate::limits::{
    EMOJI_PICTURE_BYTES_MAX, EMOJI_SIDE, EMOJI_SOURCE_SIDE_MAX, LINK_RESPONSE_BYTES_MAX,
    PROFILE_PICTURE_BYTES_MAX, PROFILE_PICTURE_SIDE,
};

/// The exit code of the process for a picture beyond [`Purpose::pixel_limit`].
pub const TOO_MANY_PIXELS: u8 = 3;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    Profile,
    Emoji,
    Link,
    Logo,
}

impl Purpose {
    /// The second argument of the process.
    pub const fn argument(self) -> &'static str {
        match self {
            Self::Profile => "profile",
            Self::Emoji => "emoji",
            Self::Link => "link",
            Self::Logo => "logo",
        }
    }

    pub(crate) fn from_argument(argument: &std::ffi::OsStr) -> Option<Self> {
        let mut all = [Self::Profile, Self::Emoji, Self::Link, Self::Logo].into_iter();
        all.find(|purpose| argument == purpose.argument())
    }

    pub const fn bytes_max(self) -> usize {
        match self {
            Self::Profile | Self::Logo => PROFILE_PICTURE_BYTES_MAX,
            Self::Emoji => EMOJI_PICTURE_BYTES_MAX,
            Self::Link => LINK_RESPONSE_BYTES_MAX,
        }
    }

    /// The accepted types, and their names for an error.
    pub const fn formats(self) -> (&'static [&'static str], &'static str) {
        match self {
            Self::Emoji => (OF_BROWSERS, "PNG, JPEG, GIF or WebP"),
            Self::Profile | Self::Link | Self::Logo => {
                (process::DECODED, "PNG, JPEG, GIF, WebP, BMP or TIFF")
            }
        }
    }

    /// For an error.
    pub fn pixel_limit(self) -> String {
        match self {
            Self::Emoji => format!("{EMOJI_SOURCE_SIDE_MAX} × {EMOJI_SOURCE_SIDE_MAX} pixels"),
            Self::Profile | Self::Link | Self::Logo => {
                format!("{PIXELS_MAX} pixels in total and {SIDE_MAX} pixels per side")
            }
        }
    }
}

/// The result of a conversion.
#[derive(Debug, PartialEq, Eq)]
pub struct Picture {
    pub width: u32,
    pub height: u32,
    pub content: Vec<u8>,
}

impl Picture {
    /// The size comes first, so that the gateway need not parse the content.
    pub(crate) fn into_output(self) -> Vec<u8> {
        let size = [self.width.to_be_bytes(), self.height.to_be_bytes()];
        [size.as_flattened(), self.content.as_slice()].concat()
    }

    pub fn from_output(output: &[u8]) -> Option<Self> {
        let (width, rest) = output.split_first_chunk()?;
        let (height, content) = rest.split_first_chunk()?;
        Some(Self {
            width: u32::from_be_bytes(*width),
            height: u32::from_be_bytes(*height),
            content: content.to_vec(),
        })
    }
}

pub(crate) fn convert(purpose: Purpose, content: &[u8]) -> Result<Picture, ImageError> {
    let (source_side_max, side) = match purpose {
        Purpose::Profile | Purpose::Logo => (SIDE_MAX, PROFILE_PICTURE_SIDE),
        Purpose::Emoji => (EMOJI_SOURCE_SIDE_MAX, EMOJI_SIDE),
        Purpose::Link => (SIDE_MAX, SIDE),
    };
    let decoder = process::open(content, source_side_max)?;
    let (width, height) = decoder.dimensions();
    let (picture, profile) = process::decode(decoder, |picture| match purpose {
        Purpose::Profile => process::within(middle_square(&picture), side),
        Purpose::Emoji | Purpose::Link | Purpose::Logo => process::within(picture, side),
    })?;
    if purpose == Purpose::Emoji && process::is_animation(content) {
        let damaged = || std::io::Error::from(std::io::ErrorKind::InvalidData);
        let content = animation::without_metadata(content).ok_or_else(damaged)?;
        return Ok(Picture {
            width,
            height,
            content,
        });
    }
    Ok(Picture {
        width: picture.width(),
        height: picture.height(),
        // JPEG blurs the edges of a small drawing.
        content: process::encode(
            &picture,
            profile,
            matches!(purpose, Purpose::Emoji | Purpose::Logo),
        )?,
    })
}

fn middle_square(picture: &DynamicImage) -> DynamicImage {
    let (width, height) = (picture.width(), picture.height());
    let side = width.min(height);
    let (x, y) = ((width - side) / 2, (height - side) / 2);
    // Photos call the generic function: see `process::within`.
    match picture.as_rgb8() {
        Some(photo) => image::imageops::crop_imm(photo, x, y, side, side)
            .to_image()
            .into(),
        None => picture.crop_imm(x, y, side, side),
    }
}

#[cfg(test)]
mod tests {
    use std::io::Cursor;

    use image::codecs::gif::GifEncoder;
    use image::codecs::jpeg::JpegEncoder;
    use image::{Frame, ImageEncoder as _, ImageFormat, Rgb, RgbImage, Rgba, RgbaImage};

    use super::*;

    fn encoded(width: u32, height: u32, format: ImageFormat) -> Vec<u8> {
        let mut content = Cursor::new(Vec::new());
        let picture = RgbImage::new(width, height);
        picture.write_to(&mut content, format).unwrap();
        content.into_inner()
    }

    #[test]
    fn crops_a_profile_picture_and_drops_its_metadata() {
        // White in the middle square only.
        let shade = |x| Rgb([if (150..450).contains(&x) { 255_u8 } else { 0 }; 3]);
        let mut photo = Vec::new();
        let mut encoder = JpegEncoder::new(&mut photo);
        let exif = b"II*\0\x08\0\0\0\0\0\0\0\0\0 53.55N 9.99E".to_vec();
        encoder.set_exif_metadata(exif).unwrap();
        let pixels = RgbImage::from_fn(600, 300, |x, _| shade(x));
        pixels.write_with_encoder(encoder).unwrap();
        let has_place = |content: &[u8]| content.windows(6).any(|part| part == b"53.55N");
        assert!(has_place(&photo));

        let picture = convert(Purpose::Profile, &photo).unwrap();
        assert_eq!((picture.width, picture.height), (256, 256));
        assert!(!has_place(&picture.content));
        let shown = image::load_from_memory(&picture.content).unwrap().to_rgb8();
        assert!(shown.get_pixel(10, 128).0[0] > 200 && shown.get_pixel(245, 128).0[0] > 200);
    }

    #[test]
    fn keeps_an_animated_emoji_and_shrinks_a_still_one() {
        let mut animation = Vec::new();
        let frame = |red| Frame::new(RgbaImage::from_pixel(8, 4, Rgba([red, 0, 0, 255])));
        let frames = [frame(0), frame(255)];
        GifEncoder::new(&mut animation)
            .encode_frames(frames)
            .unwrap();
        let output = convert(Purpose::Emoji, &animation).unwrap().into_output();
        let kept = Picture::from_output(&output).unwrap();
        assert_eq!((kept.width, kept.height, kept.content), (8, 4, animation));

        let still = convert(Purpose::Emoji, &encoded(512, 256, ImageFormat::Png)).unwrap();
        assert_eq!((still.width, still.height), (128, 64));
    }

    #[test]
    fn refuses_an_emoji_of_too_many_pixels() {
        let wide = |width| convert(Purpose::Emoji, &encoded(width, 8, ImageFormat::Png));
        assert!(wide(EMOJI_SOURCE_SIDE_MAX).is_ok());
        let refused = wide(EMOJI_SOURCE_SIDE_MAX + 1);
        assert!(matches!(refused, Err(ImageError::Limits(_))), "{refused:?}");
    }
}
