//! The manifests of a run: the overlay `dev` with a namespace, an image and settings of its own.

use std::path::{Component, Path, PathBuf};

use anyhow::{Context as _, Result};
use serde_json::{Value, json};

use crate::environment::command::run;

/// The namespace, and kinds that end with it. Anything else, such as an admission policy, would
/// outlive the run and affect other namespaces.
const KINDS: [&str; 8] = [
    "Namespace",
    "ConfigMap",
    "Deployment",
    "NetworkPolicy",
    "PodDisruptionBudget",
    "Service",
    "ServiceAccount",
    "StatefulSet",
];

/// The differences to the overlay `dev`.
#[derive(Debug)]
pub(super) struct Manifests<'a> {
    pub(super) namespace: &'a str,
    pub(super) image: &'a str,
    /// Secrets of another namespace that the image needs, as `NAMESPACE/NAME`.
    pub(super) pull_secrets: &'a [String],
    pub(super) replicas: usize,
    pub(super) gateways: usize,
    pub(super) membership_env: &'a [(&'a str, String)],
    pub(super) gateway_env: &'a [(&'a str, &'a str)],
}

impl Manifests<'_> {
    /// Writes a kustomization into `folder` and returns all objects, the namespace first.
    pub(super) async fn render(&self, folder: &Path) -> Result<String> {
        std::fs::create_dir_all(folder)?;
        let overlay = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../k8s/overlays/dev");
        let overlay = overlay.canonicalize().context("k8s/overlays/dev")?;
        let overlay = relative(&folder.canonicalize()?, &overlay);
        let text = format!("{:#}", self.kustomization(&overlay));
        std::fs::write(folder.join("kustomization.yaml"), text)?;
        let path = folder.to_string_lossy();
        let rendered = run("kubectl", &["kustomize", &path], "").await?;
        let mut objects = own_objects(&rendered);
        // The secrets precede the pods, which would otherwise fail their first pull.
        for secret in self.pull_secrets {
            let copy = self.copy_secret(secret).await?;
            objects.insert(objects.len().min(1), copy);
        }
        Ok(objects.join("\n---\n"))
    }

    async fn copy_secret(&self, secret: &str) -> Result<String> {
        let (namespace, name) = secret
            .split_once('/')
            .with_context(|| format!("--pull-secrets {secret}: must be NAMESPACE/NAME"))?;
        let words = [
            "--namespace",
            namespace,
            "get",
            "secret",
            name,
            "--output=json",
        ];
        let original: Value = serde_json::from_str(&run("kubectl", &words, "").await?)?;
        let copy = json!({
            "apiVersion": "v1",
            "kind": "Secret",
            "metadata": {"name": name, "namespace": self.namespace},
            "type": original["type"],
            "data": original["data"],
        });
        Ok(copy.to_string())
    }

    fn kustomization(&self, overlay: &str) -> Value {
        let names = self
            .pull_secrets
            .iter()
            .filter_map(|secret| secret.split_once('/'));
        let secrets: Vec<Value> = names.map(|(_, name)| json!({"name": name})).collect();
        let patch = json!([
            {"op": "add", "path": "/spec/template/spec/containers/0/image", "value": self.image},
            {"op": "add", "path": "/spec/template/spec/imagePullSecrets", "value": secrets},
        ]);
        let patches = ["StatefulSet", "Deployment"]
            .map(|kind| json!({"target": {"kind": kind}, "patch": patch.to_string()}));
        let membership = self.membership_env.iter();
        let membership: Vec<String> = membership
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        let gateway = self.gateway_env.iter();
        let gateway: Vec<String> = gateway
            .map(|(key, value)| format!("{key}={value}"))
            .collect();
        json!({
            "apiVersion": "kustomize.config.k8s.io/v1beta1",
            "kind": "Kustomization",
            "namespace": self.namespace,
            "resources": [overlay],
            // The admission policy of an installation with the overlay `prod` holds in all
            // namespaces, and would refuse a rolling restart while a replica is not ready.
            "commonAnnotations": {"chatterbox/update-anyway": "yes"},
            "replicas": [
                {"name": "replica", "count": self.replicas},
                {"name": "gateway", "count": self.gateways},
            ],
            "patches": patches,
            "configMapGenerator": [
                {"name": "membership", "behavior": "merge", "literals": membership},
                {"name": "gateway", "behavior": "merge", "literals": gateway},
            ],
        })
    }
}

/// The documents of kustomize's output that have one of [`KINDS`].
fn own_objects(rendered: &str) -> Vec<String> {
    let is_own = |object: &&str| {
        let kind = object.lines().find_map(|line| line.strip_prefix("kind: "));
        kind.is_some_and(|kind| KINDS.contains(&kind))
    };
    let objects = rendered.split("\n---\n");
    objects.filter(is_own).map(str::to_owned).collect()
}

/// The relative path between two directories, which kustomize requires.
fn relative(from: &Path, to: &Path) -> String {
    let (from, to): (Vec<Component<'_>>, Vec<Component<'_>>) =
        (from.components().collect(), to.components().collect());
    let shared = from.iter().zip(&to).take_while(|(a, b)| a == b).count();
    let up = std::iter::repeat_n(Component::ParentDir, from.len() - shared);
    let path: PathBuf = up.chain(to.iter().skip(shared).copied()).collect();
    path.to_string_lossy().into_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn computes_relative_paths() {
        let path = |from: &str, to: &str| relative(Path::new(from), Path::new(to));
        assert_eq!(path("/a/b/c", "/a/d/e"), "../../d/e");
        assert_eq!(path("/a", "/a/b"), "b");
    }

    #[test]
    fn leaves_out_objects_of_the_whole_cluster() {
        let rendered = "kind: Namespace\n---\nroleRef:\n  kind: Service\nkind: ClusterRoleBinding\n---\nkind: Service";
        assert_eq!(own_objects(rendered), ["kind: Namespace", "kind: Service"]);
    }

    #[tokio::test]
    async fn renders_namespace_image_sizes_and_settings() -> Result<()> {
        if run("kubectl", &["version", "--client"], "").await.is_err() {
            // `tests/k8s/manifests.sh` reports the missing kubectl.
            return Ok(());
        }
        let folder = tempfile::tempdir()?;
        let membership_env = [("CHATTERBOX_MEMBERSHIP_REPLACE_AFTER_MS", "4321".to_owned())];
        let manifests = Manifests {
            namespace: "chaos-7",
            image: "example.org/chat:7",
            pull_secrets: &[],
            replicas: 6,
            gateways: 3,
            membership_env: &membership_env,
            gateway_env: &[("CHATTERBOX_GATEWAY_SENDS_BURST", "77")],
        };
        let built = manifests.render(folder.path()).await?;
        assert!(
            built.starts_with("apiVersion: v1\nkind: Namespace\n"),
            "{built}"
        );
        assert!(built.contains("\n  name: chaos-7\n"));
        assert!(!built.contains("namespace: chatterbox\n"));
        assert_eq!(built.matches("image: example.org/chat:7").count(), 3);
        for wanted in ["replicas: 6", "replicas: 3", "\"4321\"", "\"77\""] {
            assert!(built.contains(wanted), "{wanted}: {built}");
        }
        Ok(())
    }
}
