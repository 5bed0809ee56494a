//! Removes the metadata of an animation, such as the place where it was filmed. The frames stay as they are,
//! because the `image` library cannot encode an animated PNG or WebP.

/// Everything else in a PNG file is metadata.
const PNG_CHUNKS: [&[u8]; 13] = [
    b"IHDR", b"PLTE", b"IDAT", b"IEND", b"tRNS", b"acTL", b"fcTL", b"fdAT", b"iCCP", b"sRGB",
    b"gAMA", b"cHRM", b"cICP",
];
const WEBP_CHUNKS: [&[u8]; 4] = [b"VP8X", b"ICCP", b"ANIM", b"ANMF"];
/// Where the chunk `VP8X` announces Exif and XMP data, and the bits that do.
const WEBP_FLAGS_AT: usize = 20;
const WEBP_METADATA_FLAGS: u8 = 0x0c;

/// `None`: the file is damaged.
pub(crate) fn without_metadata(content: &[u8]) -> Option<Vec<u8>> {
    match content.first()? {
        b'G' => gif(content),
        b'R' => webp(content),
        _ => png(content),
    }
}

fn png(mut rest: &[u8]) -> Option<Vec<u8>> {
    let mut kept = rest.split_off(..8)?.to_vec();
    while !rest.is_empty() {
        let length = u32::from_be_bytes(*rest.first_chunk()?) as usize;
        let chunk = rest.split_off(..length.checked_add(12)?)?;
        if PNG_CHUNKS.contains(&&chunk[4..8]) {
            kept.extend(chunk);
        }
        if &chunk[4..8] == b"IEND" {
            break;
        }
    }
    Some(kept)
}

fn webp(content: &[u8]) -> Option<Vec<u8>> {
    let mut kept = content.get(..12)?.to_vec();
    let end = length_after_name(content)?.saturating_add(8);
    let mut rest = content.get(12..end.min(content.len()))?;
    while !rest.is_empty() {
        let length = length_after_name(rest)?.checked_next_multiple_of(2)?;
        let chunk = rest.split_off(..length.checked_add(8)?)?;
        if WEBP_CHUNKS.contains(&&chunk[..4]) {
            kept.extend(chunk);
        }
    }
    *kept.get_mut(WEBP_FLAGS_AT)? &= !WEBP_METADATA_FLAGS;
    let length = u32::try_from(kept.len() - 8).ok()?;
    kept[4..8].copy_from_slice(&length.to_le_bytes());
    Some(kept)
}

fn length_after_name(chunk: &[u8]) -> Option<usize> {
    Some(u32::from_le_bytes(*chunk.get(4..)?.first_chunk()?) as usize)
}

fn gif(mut rest: &[u8]) -> Option<Vec<u8>> {
    let palette = |flags: u8| usize::from(flags >> 7) * (6 << (flags & 7));
    let mut kept = rest.split_off(..13 + palette(*rest.get(10)?))?.to_vec();
    loop {
        let (mut length, is_needed) = match rest {
            [b',', ..] => (11 + palette(*rest.get(9)?), true),
            // Of the extensions, only the timing of a frame and the number of loops are needed.
            [b'!', label, data @ ..] => (2, *label == 0xf9 || data.starts_with(b"\x0bNETSCAPE2.0")),
            _ => break,
        };
        while let size @ 1.. = *rest.get(length)? {
            length += 1 + usize::from(size);
        }
        let block = rest.split_off(..=length)?;
        if is_needed {
            kept.extend(block);
        }
    }
    kept.push(b';');
    Some(kept)
}

#[cfg(test)]
mod tests {
    use super::without_metadata;

    #[test]
    fn keeps_the_frames_and_drops_the_location() {
        let gif = |extra: &[u8]| {
            let head =
                b"GIF89a\x01\0\x01\0\x80\0\0\0\0\0\xff\xff\xff!\xff\x0bNETSCAPE2.0\x03\x01\0\0\0";
            let frame = b"!\xf9\x04\0\x0a\0\0\0,\0\0\0\0\x01\0\x01\0\0\x02\x02\x44\x01\0";
            [head.as_slice(), frame, extra, frame, b";"].concat()
        };
        let png = |extra: &[u8]| {
            let head = b"\x89PNG\r\n\x1a\n\0\0\0\x01acTLx....\0\0\0\x01fdATx....";
            [head.as_slice(), extra, b"\0\0\0\0IEND...."].concat()
        };
        let webp = |flags: u8, extra: &[u8]| {
            let size = (32 + extra.len() as u32).to_le_bytes();
            let header = [b"RIFF".as_slice(), &size, b"WEBPVP8X\x0a\0\0\0", &[flags]].concat();
            [&header[..], &[0; 9], b"ANMF\x01\0\0\0x\0", extra].concat()
        };
        for (original, clean) in [
            (gif(b"!\xff\x0bXMP DataXMP\x0653.55N\0"), gif(b"")),
            (png(b"\0\0\0\x06eXIf53.55N...."), png(b"")),
            (webp(0x0a, b"EXIF\x06\0\0\x0053.55N"), webp(0x02, b"")),
        ] {
            let with_tail = [&original[..], b"53.55N"].concat();
            assert_eq!(without_metadata(&with_tail), Some(clean));
            for end in 0..original.len() {
                let kept = without_metadata(&original[..end]).unwrap_or_default();
                assert!(!kept.windows(2).any(|part| part == b"53"), "{end}");
            }
        }
    }
}
