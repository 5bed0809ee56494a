//! The size of a picture from its header, without decoding it. With it, the page reserves the picture's space.

use imagesize::ImageType;

/// The entry of Exif for the orientation up to its value, in both orders of bytes.
const ORIENTATION: [&[u8]; 2] = [b"\x01\x12\0\x03\0\0\0\x01\0", b"\x12\x01\x03\0\x01\0\0\0"];
/// Exif fits into one segment of a JPEG, which comes first.
const EXIF_BYTES_MAX: usize = 64 << 10;

/// Width and height as a browser shows it. `start`: the first chunk, or the whole file.
pub fn of(start: &[u8]) -> Option<(u32, u32)> {
    let size = imagesize::blob_size(start)
        .ok()
        .filter(|_| crate::media_type::of(start).starts_with("image/"))?;
    let (width, height) = (size.width.try_into().ok()?, size.height.try_into().ok()?);
    let is_turned = matches!(imagesize::image_type(start), Ok(ImageType::Jpeg))
        && matches!(orientation(start), Some(5..=8));
    Some(if is_turned {
        (height, width)
    } else {
        (width, height)
    })
}

fn orientation(start: &[u8]) -> Option<u8> {
    let mut places = start.windows(10).take(EXIF_BYTES_MAX);
    places.find_map(|place| {
        ORIENTATION
            .iter()
            .find_map(|entry| place.strip_prefix(*entry)?.first().copied())
    })
}

#[cfg(test)]
mod tests {
    use super::of;

    #[test]
    fn turns_a_photo_as_its_camera_says() {
        let photo = |orientation: u8| {
            let exif = [
                b"Exif\0\0MM\0*\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0".as_slice(),
                &[orientation, 0, 0],
            ]
            .concat();
            [
                b"\xff\xd8\xff\xe1\0".as_slice(),
                &[exif.len() as u8 + 2],
                &exif,
                b"\xff\xc0\0\x11\x08\0\x50\0\x78\x03",
            ]
            .concat()
        };
        assert_eq!(
            [of(&photo(1)), of(&photo(6))],
            [Some((120, 80)), Some((80, 120))]
        );
        assert_eq!(of(b"GIF is a format of pictures"), None);
        (0..photo(6).len() - 1).for_each(|end| assert_eq!(of(&photo(6)[..end]), None));
    }
}
