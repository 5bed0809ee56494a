//! The process that makes one preview: a foreign picture from stdin, a small one to stdout.
//!
//! Decoders have panicked on crafted pictures, and small files can unpack to gigabytes. This process
//! may use little, open nothing, and then ends.

use std::ffi::OsString;
use std::io::{Cursor, Read as _, Write as _};
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::{Command, ExitCode, Stdio};

use image::codecs::jpeg::JpegEncoder;
use image::codecs::png::{PngDecoder, PngEncoder};
use image::codecs::webp::WebPDecoder;
use image::error::{LimitError, LimitErrorKind};
use image::{
    DynamicImage, ImageDecoder, ImageEncoder, ImageError, ImageFormat, ImageReader, Limits,
    imageops,
};
use rustix::process::{Resource, Rlimit, setrlimit};

use super::conversion::{self, Picture, Purpose};
use crate::limits::PREVIEW_SOURCE_MAX;

/// The first argument of this process.
pub const COMMAND: &str = "preview";

pub const PREVIEW_BYTES_MAX: u64 = 4 << 20;

/// Twice the size in a message, for dense screens.
pub(crate) const SIDE: u32 = 800;

/// A camera's 50 million pixels, and some more.
pub(crate) const PIXELS_MAX: u64 = 52_000_000;
pub(crate) const SIDE_MAX: u32 = 20_000;

/// An original of this size needs no preview. Animations keep moving up to a higher one.
const SMALL: usize = 200 << 10;
const SMALL_ANIMATION: usize = 8 << 20;
const SMALL_PIXELS: u64 = 16_000_000;

const MEMORY_MAX: u64 = 512 << 20;
const SECONDS_MAX: u64 = 10;

/// Larger colour profiles cost more than they give.
const PROFILE_MAX: usize = 16 << 10;

/// The types that this process decodes.
pub const DECODED: &[&str] = &[
    "image/bmp",
    "image/gif",
    "image/jpeg",
    "image/png",
    "image/tiff",
    "image/webp",
];

/// Starts this process, with pipes for the picture and the result.
pub fn command(purpose: Option<Purpose>) -> std::io::Result<Command> {
    // On Linux, this path works even after an update has replaced the program's file.
    let mut command = Command::new(match cfg!(target_os = "linux") {
        true => PathBuf::from("/proc/self/exe"),
        false => std::env::current_exe()?,
    });
    command
        .arg0("gateway")
        .arg(COMMAND)
        .args(purpose.map(Purpose::argument))
        .env_clear()
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::null());
    Ok(command)
}

/// Runs this process, for callers that may block. `None`: the picture is damaged, or has too many pixels.
pub fn convert(purpose: Purpose, content: &[u8]) -> std::io::Result<Option<Picture>> {
    let mut child = command(Some(purpose))?.spawn()?;
    // The process reads all of its input before it writes, and its exit status reports any failure.
    if let Some(mut input) = child.stdin.take() {
        input.write_all(content).unwrap_or_default();
    }
    let output = child.wait_with_output()?;
    Ok(Picture::from_output(&output.stdout).filter(|_| output.status.success()))
}

/// `argument`: names a [`Purpose`]. Without one, the process makes the preview of a file.
pub fn main(argument: Option<&OsString>) -> ExitCode {
    confine();
    let purpose = argument.and_then(|argument| Purpose::from_argument(argument));
    let mut content = Vec::new();
    let mut input = std::io::stdin().lock().take(PREVIEW_SOURCE_MAX);
    let made = input
        .read_to_end(&mut content)
        .map_err(ImageError::from)
        .and_then(|_| match purpose {
            Some(purpose) => conversion::convert(purpose, &content).map(Picture::into_output),
            None => shrink(&content).map(Option::unwrap_or_default),
        })
        .and_then(|output| Ok(std::io::stdout().write_all(&output)?));
    match made {
        Ok(()) => ExitCode::SUCCESS,
        Err(ImageError::Limits(_)) => ExitCode::from(conversion::TOO_MANY_PIXELS),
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
    let decoder = open(content, SIDE_MAX)?;
    let (width, height) = decoder.dimensions();
    let pixels = u64::from(width) * u64::from(height);
    // Most browsers cannot show TIFF, however small it is.
    let can_be_shown = image::guess_format(content)? != ImageFormat::Tiff;
    let small = match is_animation(content) {
        true => SMALL_ANIMATION,
        false => SMALL,
    };
    if can_be_shown && content.len() <= small && pixels <= SMALL_PIXELS {
        return Ok(None);
    }
    let (picture, profile) = decode(decoder, |picture| within(picture, SIDE))?;
    let preview = encode(&picture, profile, false)?;
    Ok((!can_be_shown || preview.len() < content.len()).then_some(preview))
}

/// Reads the header, and refuses a picture of too many pixels.
pub(crate) fn open(content: &[u8], side_max: u32) -> Result<impl ImageDecoder, ImageError> {
    let mut reader = ImageReader::new(Cursor::new(content)).with_guessed_format()?;
    let mut limits = Limits::default();
    limits.max_image_width = Some(side_max);
    limits.max_image_height = Some(side_max);
    limits.max_alloc = Some(MEMORY_MAX / 2);
    reader.limits(limits);
    let decoder = reader.into_decoder()?;
    let (width, height) = decoder.dimensions();
    if u64::from(width) * u64::from(height) > PIXELS_MAX {
        let kind = LimitErrorKind::DimensionError;
        return Err(ImageError::Limits(LimitError::from_kind(kind)));
    }
    Ok(decoder)
}

/// Whether the picture may move. Every GIF counts, because only its end tells.
pub(crate) fn is_animation(content: &[u8]) -> bool {
    let reader = Cursor::new(content);
    match image::guess_format(content) {
        Ok(ImageFormat::Gif) => true,
        Ok(ImageFormat::WebP) => WebPDecoder::new(reader).is_ok_and(|webp| webp.has_animation()),
        Ok(ImageFormat::Png) => matches!(
            PngDecoder::new(reader).and_then(|png| png.is_apng()),
            Ok(true)
        ),
        _ => false,
    }
}

/// The first frame, upright, and its colour profile. `fit` makes it smaller before it is turned,
/// which copies it.
pub(crate) fn decode(
    mut decoder: impl ImageDecoder,
    fit: impl FnOnce(DynamicImage) -> DynamicImage,
) -> Result<(DynamicImage, Option<Vec<u8>>), ImageError> {
    let profile = decoder.icc_profile()?;
    let profile = profile.filter(|profile| profile.len() <= PROFILE_MAX);
    let orientation = decoder.orientation()?;
    let mut picture = fit(DynamicImage::from_decoder(decoder)?);
    picture.apply_orientation(orientation);
    Ok((picture, profile))
}

/// The picture with at most `side` pixels on each side.
pub(crate) fn within(picture: DynamicImage, side: u32) -> DynamicImage {
    let longest = picture.width().max(picture.height());
    if longest <= side {
        return picture;
    }
    let scale = f64::from(side) / f64::from(longest);
    let [width, height] = [picture.width(), picture.height()]
        .map(|length| ((f64::from(length) * scale).round() as u32).max(1));
    // Photos, scans and screenshots call the generic function, so that it is compiled with this crate. The
    // quick build optimises this crate, but not `image`.
    match picture {
        DynamicImage::ImageRgb8(pixels) => imageops::thumbnail(&pixels, width, height).into(),
        DynamicImage::ImageRgba8(pixels) => imageops::thumbnail(&pixels, width, height).into(),
        DynamicImage::ImageLuma8(pixels) => imageops::thumbnail(&pixels, width, height).into(),
        other => other.thumbnail_exact(width, height),
    }
}

/// As PNG if the picture is transparent or must stay `lossless`, otherwise as JPEG.
pub(crate) fn encode(
    picture: &DynamicImage,
    profile: Option<Vec<u8>>,
    lossless: bool,
) -> Result<Vec<u8>, ImageError> {
    let (mut content, pixels) = (Vec::new(), picture.to_rgba8());
    if !lossless && pixels.pixels().all(|pixel| pixel.0[3] == u8::MAX) {
        let encoder = JpegEncoder::new_with_quality(&mut content, 80);
        write(encoder, &picture.to_rgb8().into(), profile)?;
    } else {
        write(PngEncoder::new(&mut content), &pixels.into(), profile)?;
    }
    Ok(content)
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
    use image::{GrayImage, Luma, Rgb, RgbImage, Rgba, RgbaImage};
    use rand::{Rng as _, SeedableRng as _};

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
        let grey = GrayImage::from_fn(1600, 400, |x, y| Luma([noise(x, y)[0]]));
        assert_eq!(size(&shrink(&png(grey)).unwrap().unwrap()), (800, 200));
        let clear = RgbaImage::from_fn(400, 1600, |x, y| {
            let [r, g, b] = noise(x, y);
            Rgba([r, g, b, (y % 255) as u8])
        });
        let preview = shrink(&png(clear)).unwrap().unwrap();
        assert_eq!(image::guess_format(&preview).unwrap(), ImageFormat::Png);
        assert_eq!(size(&preview), (200, 800));
    }

    #[test]
    fn converts_tiff_of_any_size_and_large_bmp() {
        for (format, side) in [(ImageFormat::Tiff, 4), (ImageFormat::Bmp, 300)] {
            let mut content = Cursor::new(Vec::new());
            let picture = RgbImage::new(side, side);
            picture.write_to(&mut content, format).unwrap();
            let preview = shrink(content.get_ref()).unwrap().unwrap();
            assert_eq!(image::guess_format(&preview).unwrap(), ImageFormat::Jpeg);
            assert_eq!(size(&preview), (side, side));
        }
    }

    #[test]
    fn keeps_a_large_webp_only_if_it_moves() {
        let mut still = Cursor::new(Vec::new());
        let mut random = rand::rngs::StdRng::seed_from_u64(1);
        let picture = RgbImage::from_fn(300, 300, |_, _| Rgb(random.random()));
        picture.write_to(&mut still, ImageFormat::WebP).unwrap();
        let still = still.into_inner();
        assert!(still.len() > SMALL && shrink(&still).unwrap().is_some());

        // The encoder writes no animations, so its one frame goes twice into a new container.
        let chunk =
            |name: &[u8], data: &[u8]| [name, &(data.len() as u32).to_le_bytes(), data].concat();
        let sides: &[u8] = &[43, 1, 0, 43, 1, 0];
        let frame = chunk(
            b"ANMF",
            &[&[0; 6], sides, &[100, 0, 0, 0], &still[12..]].concat(),
        );
        let header = chunk(b"VP8X", &[&[2, 0, 0, 0], sides].concat());
        let parts = [
            b"WEBP".to_vec(),
            header,
            chunk(b"ANIM", &[0; 6]),
            frame.clone(),
            frame,
        ];
        assert_eq!(shrink(&chunk(b"RIFF", &parts.concat())).unwrap(), None);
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
