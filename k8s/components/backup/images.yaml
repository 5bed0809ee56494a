# Lets `images` of an overlay replace the image with a shell, which no container of the CronJob has.
images:
  - kind: CronJob
    path: metadata/annotations/chatterbox\/shell-image
