//! The address of a bucket. These tests only compute it, and send nothing.

use super::{KEY, settings};
use crate::parse;

#[test]
fn splits_bucket_and_folder() {
    for (url, bucket, folder) in [
        ("s3://b", "b", ""),
        ("s3://b/", "b", ""),
        ("s3://b/chat", "b", "chat/"),
        ("s3://b/team/chat/", "b", "team/chat/"),
    ] {
        assert_eq!(parse(url).unwrap(), (bucket, folder.to_owned()), "{url}");
    }
    for url in ["", "b", "s3://", "s3:///chat", "https://b"] {
        assert!(parse(url).is_err(), "{url}");
    }
}

#[test]
fn chooses_between_host_and_path() {
    let other = "https://s3.example";
    for (name, endpoint, style, expected) in [
        ("b", "", "", "https://b.s3.eu-west-1.amazonaws.com/"),
        ("a.b", "", "", "https://s3.eu-west-1.amazonaws.com/a.b/"),
        ("b", "", "path", "https://s3.eu-west-1.amazonaws.com/b/"),
        ("b", other, "auto", "https://s3.example/b/"),
        ("b", other, "virtual", "https://b.s3.example/"),
    ] {
        let settings = settings(&[
            ("AWS_REGION", "eu-west-1"),
            ("AWS_ENDPOINT_URL", endpoint),
            ("AWS_S3_ADDRESSING_STYLE", style),
        ]);
        assert_eq!(settings.locate(name).unwrap().base_url().as_str(), expected);
    }
    for (variable, wrong) in [
        ("AWS_S3_ADDRESSING_STYLE", "host"),
        ("AWS_ENDPOINT_URL", "s3.example"),
    ] {
        let error = settings(&[(variable, wrong)]).locate("b").unwrap_err();
        let error = error.to_string();
        assert!(error.contains(variable) && error.contains(wrong), "{error}");
    }
}

#[test]
fn takes_the_address_from_a_profile_unless_variables_have_the_key() {
    let home = tempfile::tempdir().unwrap();
    std::fs::create_dir(home.path().join(".aws")).unwrap();
    let config = "[default]\nregion = auto\nendpoint_url = https://s3.example\n\
                  s3 =\n  addressing_style = virtual\n[profile other]\nregion = elsewhere\n";
    std::fs::write(home.path().join(".aws/config"), config).unwrap();
    let home = ("HOME", home.path().to_str().unwrap());
    let bucket = settings(&[home]).locate("b").unwrap();
    assert_eq!(bucket.base_url().as_str(), "https://b.s3.example/");
    assert_eq!(bucket.region(), "auto");
    let bucket = settings(&[home, KEY[0], KEY[1]]).locate("b").unwrap();
    assert_eq!(bucket.region(), "us-east-1");
}
