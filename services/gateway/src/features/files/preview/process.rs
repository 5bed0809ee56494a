//! The process that makes one preview: a foreign picture from stdin, a small one to stdout.
//!
//! Decoders have panicked on crafted pictures, and small files can unpack to gigabytes. This process
//! may use little, open nothing, and then ends.

use std::io::{Cursor, Read as _, Write as _};
use std::process::ExitCode;

use image::codecs::jpeg::JpegEncoder;
use image::codecs::png::PngEncoder;
use image::error::{LimitError, LimitErrorKind};
use image::{
    DynamicImage, ImageDecoder as _, ImageEncoder, ImageError, ImageFormat, ImageReader, Limits,
};
use rustix::process::{Resource, Rlimit, setrlimit};

use crate::shared::limits::PREVIEW_SOURCE_MAX;

/// The first argument of this process.
pub(crate) const COMMAND: &str = "preview";

pub(super) const PREVIEW_BYTES_MAX: u64 = 4 << 20;

/// Twice the size in a message, for dense screens.
const SIDE: u32 = 800;

/// A camera's 50 million pixels, and some more.
const PIXELS_MAX: u64 = 52_000_000;
const SIDE_MAX: u32 = 20_000;

/// An original of this size needs no preview. Animations keep moving up to a higher one.
const SMALL: usize = 200 << 10;
const SMALL_ANIMATION: usize = 8 << 20;
const SMALL_PIXELS: u64 = 16_000_000;

const MEMORY_MAX: u64 = 512 << 20;
const SECONDS_MAX: u64 = 10;

/// Larger colour profiles cost more than they give.
const PROFILE_MAX: usize = 16 << 10;

pub(crate) fn main() -> ExitCode {
    confine();
    let mut content = Vec::new();
    let mut input = std::io::stdin().lock().take(PREVIEW_SOURCE_MAX);
    let made = input
        .read_to_end(&mut content)
        .map_err(ImageError::from)
        .and_then(|_| shrink(&content))
        .and_then(|preview| Ok(std::io::stdout().write_all(&preview.unwrap_or_default())?));
    match made {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::FAILURE,
    }
}

/// Without new file descriptors there are no files, connections or pipes.
fn confine() {
    for (resource, most) in [
        (Resource::Data, MEMORY_MAX),
        (Resource::Cpu, SECONDS_MAX),
        (Resource::Nofile, 0),
        (Resource::Fsize, 0),
        (Resource::Core, 0),
    ] {
        let limit = Rlimit {
            current: Some(most),
            maximum: Some(most),
        };
        // Not every system has every limit.
        let _ = setrlimit(resource, limit);
    }
}

/// `None`: the original is small enough.
fn shrink(content: &[u8]) -> Result<Option<Vec<u8>>, ImageError> {
    let mut reader = ImageReader::new(Cursor::new(content)).with_guessed_format()?;
    let is_animation = reader.format() == Some(ImageFormat::Gif);
    let mut limits = Limits::default();
    limits.max_image_width = Some(SIDE_MAX);
    limits.max_image_height = Some(SIDE_MAX);
    limits.max_alloc = Some(MEMORY_MAX / 2);
    reader.limits(limits);
    let mut decoder = reader.into_decoder()?;
    let (width, height) = decoder.dimensions();
    let pixels = u64::from(width) * u64::from(height);
    if pixels > PIXELS_MAX {
        let kind = LimitErrorKind::DimensionError;
        return Err(ImageError::Limits(LimitError::from_kind(kind)));
    }
    let small = if is_animation { SMALL_ANIMATION } else { SMALL };
    if content.len() <= small && pixels <= SMALL_PIXELS {
        return Ok(None);
    }
    let profile = decoder.icc_profile()?;
    let profile = profile.filter(|profile| profile.len() <= PROFILE_MAX);
    let orientation = decoder.orientation()?;
    let mut picture = DynamicImage::from_decoder(decoder)?;
    if width.max(height) > SIDE {
        picture = picture.thumbnail(SIDE, SIDE);
    }
    picture.apply_orientation(orientation);
    let mut preview = Vec::new();
    let is_opaque = picture
        .to_rgba8()
        .pixels()
        .all(|pixel| pixel.0[3] == u8::MAX);
    if is_opaque {
        let encoder = JpegEncoder::new_with_quality(&mut preview, 80);
        write(encoder, &picture.to_rgb8().into(), profile)?;
    } else {
        write(
            PngEncoder::new(&mut preview),
            &picture.to_rgba8().into(),
            profile,
        )?;
    }
    Ok((preview.len() < content.len()).then_some(preview))
}

fn write(
    mut encoder: impl ImageEncoder,
    picture: &DynamicImage,
    profile: Option<Vec<u8>>,
) -> Result<(), ImageError> {
    if let Some(profile) = profile {
        // A preview with plain colours is better than none.
        let _ = encoder.set_icc_profile(profile);
    }
    picture.write_with_encoder(encoder)
}

#[cfg(test)]
mod tests {
    use image::{Rgb, RgbImage, Rgba, RgbaImage};

    use super::*;

    fn png(picture: impl Into<DynamicImage>) -> Vec<u8> {
        let mut content = Vec::new();
        let encoder = PngEncoder::new(&mut content);
        write(encoder, &picture.into(), None).expect("a picture");
        content
    }

    /// Compresses badly.
    fn noise(x: u32, y: u32) -> [u8; 3] {
        let mixed = (x ^ (y << 11)).wrapping_mul(2_654_435_761);
        [(mixed >> 8) as u8, (mixed >> 16) as u8, (mixed >> 24) as u8]
    }

    fn size(preview: &[u8]) -> (u32, u32) {
        let preview = image::load_from_memory(preview).expect("a picture");
        (preview.width(), preview.height())
    }

    #[test]
    fn shrinks_large_pictures() {
        let opaque = RgbImage::from_fn(1600, 400, |x, y| Rgb(noise(x, y)));
        let preview = shrink(&png(opaque)).unwrap().unwrap();
        assert_eq!(image::guess_format(&preview).unwrap(), ImageFormat::Jpeg);
        assert_eq!(size(&preview), (800, 200));
        let clear = RgbaImage::from_fn(400, 1600, |x, y| {
            let [r, g, b] = noise(x, y);
            Rgba([r, g, b, (y % 255) as u8])
        });
        let preview = shrink(&png(clear)).unwrap().unwrap();
        assert_eq!(image::guess_format(&preview).unwrap(), ImageFormat::Png);
        assert_eq!(size(&preview), (200, 800));
    }

    #[test]
    fn leaves_small_pictures_alone_and_refuses_others() {
        assert_eq!(shrink(&png(RgbImage::new(40, 30))).unwrap(), None);
        let large = png(RgbImage::from_fn(900, 900, |x, y| Rgb(noise(x, y))));
        assert!(shrink(&large[..large.len() / 2]).is_err());
        assert!(shrink(b"no picture").is_err());
        // 100 million pixels in a few kilobytes.
        let bomb = png(image::GrayImage::new(10_000, 10_000));
        assert!(bomb.len() < 1 << 20 && shrink(&bomb).is_err());
    }
}
