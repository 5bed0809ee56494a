//! What a reader sees of a message, independent of any notation.

use std::rc::Rc;

use crate::links;

pub(crate) const BOLD: u8 = 1;
pub(crate) const ITALIC: u8 = 2;
pub(crate) const STRIKE: u8 = 4;
pub(crate) const CODE: u8 = 8;

#[derive(Debug)]
pub(crate) enum Block {
    /// May have several lines.
    Text(Vec<Span>),
    /// A list item. It has a bullet if it has no number.
    Item {
        depth: usize,
        number: Option<u64>,
        spans: Vec<Span>,
    },
    Code {
        language: String,
        code: String,
    },
    Quote(Vec<Block>),
}

/// Text with one style.
#[derive(Clone, Debug)]
pub(crate) struct Span {
    pub(crate) text: String,
    /// Any combination of [`BOLD`], [`ITALIC`], [`STRIKE`] and [`CODE`].
    pub(crate) style: u8,
    /// The spans of one link share the allocation.
    pub(crate) url: Option<Rc<str>>,
}

impl Span {
    pub(crate) fn new(text: impl Into<String>, style: u8) -> Self {
        Self {
            text: text.into(),
            style,
            url: None,
        }
    }
}

pub(crate) fn text_of(spans: &[Span]) -> String {
    spans.iter().map(|span| span.text.as_str()).collect()
}

pub(crate) fn with_style(mut spans: Vec<Span>, style: u8) -> Vec<Span> {
    spans.iter_mut().for_each(|span| span.style |= style);
    spans
}

/// A link. If the web app cannot open the URL, it follows the label as text.
pub(crate) fn linked(mut label: Vec<Span>, url: &str) -> Vec<Span> {
    let url = url.trim();
    if url.is_empty() {
        return label;
    }
    let address = url
        .strip_prefix("mailto:")
        .or_else(|| url.strip_prefix("tel:"))
        .unwrap_or(url);
    if text_of(&label).trim().is_empty() {
        label = vec![Span::new(address, 0)];
    }
    let text = text_of(&label);
    if !links::is_clickable(url) {
        let letters = |text: &str| text.replace(|c: char| !c.is_alphanumeric(), "");
        if !letters(&text).contains(&letters(address)) {
            label.push(Span::new(format!(" {address}"), 0));
        }
    } else if address == url || text != address {
        // The web app links a bare email address by itself.
        let url: Rc<str> = url.into();
        for span in &mut label {
            span.text = span.text.replace(['\n', '\r'], " ");
            span.url = Some(Rc::clone(&url));
        }
    }
    label
}
