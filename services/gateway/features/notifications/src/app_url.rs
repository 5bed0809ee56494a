//! The URL at which a device has installed the web app.
//!
//! WebKit accepts only absolute links in a declarative push message, and only the browser knows the
//! host and path that it uses. The URL is stored as the fragment of the subscription's endpoint. HTTP
//! clients never send a fragment to the push service.

use proto::limits::{PUSH_APP_URL_BYTES_MAX, PUSH_ENDPOINT_BYTES_MAX};
use proto::v1::PushSubscription;
use reqwest::Url;

use gateway_core::errors::Error;

/// Returns the endpoint to store. A very long one gets no URL, and relies on the service worker.
pub(super) fn attach(mut endpoint: Url, app_url: Option<&str>) -> Result<String, Error> {
    let app_url = app_url.map(parse).transpose()?;
    endpoint.set_fragment(app_url.as_ref().map(Url::as_str));
    if endpoint.as_str().len() > PUSH_ENDPOINT_BYTES_MAX {
        endpoint.set_fragment(None);
    }
    Ok(endpoint.into())
}

pub(super) fn of(subscription: &PushSubscription) -> Option<&str> {
    Some(subscription.endpoint.split_once('#')?.1)
}

fn parse(text: &str) -> Result<Url, Error> {
    let is_valid = |url: &Url| {
        matches!(url.scheme(), "http" | "https")
            && url.fragment().is_none()
            && url.as_str().len() <= PUSH_APP_URL_BYTES_MAX
    };
    text.parse().ok().filter(is_valid).ok_or_else(|| {
        Error::bad_request(format!(
            "app_url: must be an HTTP or HTTPS URL of up to {PUSH_APP_URL_BYTES_MAX} bytes, \
             without a fragment"
        ))
    })
}
