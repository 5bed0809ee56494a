//! The gRPC contract as lines: each method with its messages, each field with its number and type.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use prost::Message as _;
use prost_types::{DescriptorProto, EnumDescriptorProto, FileDescriptorSet};

use super::Names;

/// `descriptors`: an encoded `FileDescriptorSet`.
///
/// # Errors
/// When the descriptors cannot be read.
pub fn names(descriptors: &[u8]) -> Result<Names> {
    let set = FileDescriptorSet::decode(descriptors)?;
    let mut names = Names::new();
    for file in set
        .file
        .iter()
        .filter(|file| file.package() == "chatterbox.v1")
    {
        for service in &file.service {
            let methods = service.method.iter().map(|method| {
                format!(
                    "{} {} {} {} {}",
                    method.name(),
                    method.input_type(),
                    method.client_streaming(),
                    method.output_type(),
                    method.server_streaming()
                )
            });
            names.insert(format!("service {}", service.name()), methods.collect());
        }
        for message in &file.message_type {
            add_message(message, "", &mut names);
        }
        for number in &file.enum_type {
            names.insert(format!("enum {}", number.name()), values(number));
        }
    }
    ensure!(!names.is_empty(), "the contract is empty");
    Ok(names)
}

fn add_message(message: &DescriptorProto, outer: &str, names: &mut Names) {
    let name = format!("{outer}{}", message.name());
    let fields = message.field.iter().map(|field| {
        format!(
            "{} {:?} {:?} {} {}",
            field.number(),
            field.label(),
            field.r#type(),
            field.type_name(),
            field.name()
        )
    });
    names.insert(format!("message {name}"), fields.collect());
    for nested in &message.nested_type {
        add_message(nested, &format!("{name}."), names);
    }
    for number in &message.enum_type {
        names.insert(format!("enum {name}.{}", number.name()), values(number));
    }
}

fn values(number: &EnumDescriptorProto) -> BTreeSet<String> {
    let values = number.value.iter();
    values
        .map(|value| format!("{} {}", value.number(), value.name()))
        .collect()
}
